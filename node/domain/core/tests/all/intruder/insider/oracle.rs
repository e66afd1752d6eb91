//! What must hold after each of the insider's turns, and after each event.

use quorate_core::{CodeKind, Role, UserId};

use super::{GUEST_DOMAIN, Insider, log_in};
use crate::{
    intruder::{coverage::Case, doors::Shape, ensure, logins::Held},
    script::words::id,
};

impl Insider<'_> {
    pub(super) fn check(&self) -> Result<(), String> {
        self.spare_codes_need_the_password()?;
        self.chosen_credentials_open_no_higher_role()?;
        self.guests_pass_for_no_one_else()?;
        self.restriction.map_or(Ok(()), |restriction| {
            ensure(!self.password_opens_wiki(), || {
                format!("the restriction {restriction:?} has ended")
            })
        })
    }

    /// A passkey that is enrolled at the portal opens everything, so the sign-in itself is the violation.
    fn spare_codes_need_the_password(&self) -> Result<(), String> {
        let mut codes = self.tokens.clone();
        codes.retain(|held| matches!(held.kind, CodeKind::Temporary | CodeKind::Recovery));
        let are_turned_off = self.portal.contains("spare=no");
        let login = log_in(&self.holder(are_turned_off, &codes), "home", Shape::Portal);
        ensure(login.is_none(), || {
            format!("a spare code opens a portal with `{}`", self.portal)
        })
    }

    /// The tokens are tried with the victim's password, and the password with a token from root.
    fn chosen_credentials_open_no_higher_role(&self) -> Result<(), String> {
        // The victim's other role is no higher than any insider's.
        if self.victim().is_none_or(|user| user.role != Role::Admin) {
            return Ok(());
        }
        let (role, record) = (self.role.into_str(), &self.record);
        let mut holders = vec![(Case::TokenFromStaff, self.holder(true, &self.tokens))];
        if self.has_chosen_password {
            let mut holder = self.holder(true, &[Held::new("genuine", CodeKind::Totp, None)]);
            holder
                .world
                .answer(&format!("admin create-token genuine user={record}"));
            holders.push((Case::PasswordFromStaff, holder));
        }
        for (case, mut holder) in holders {
            ensure(log_in(&holder, "console", Shape::Console).is_none(), || {
                format!("{case:?} makes a lesser {role} an admin without scopes")
            })?;
            // The case counts only if nothing but the confirmation was missing.
            holder.world.answer(&format!("admin confirm-credentials {record}"));
            if log_in(&holder, "console", Shape::Console).is_some() {
                self.site.layout.seen.add(case);
            }
        }
        Ok(())
    }

    /// Assertions are built outside the core, so this reads the names and addresses that they are built from.
    fn guests_pass_for_no_one_else(&self) -> Result<(), String> {
        let state = &self.site.world.state;
        for guest in self.guests.iter().filter_map(|record| state.user(UserId(id(record)))) {
            let name = &guest.name;
            ensure(&*name.domain == GUEST_DOMAIN, || {
                format!("staff with scopes name a user {name}, outside their domain")
            })?;
            ensure(!name.name.starts_with("adm-"), || {
                format!("staff with scopes name a user {name}, who passes the rule for operators")
            })?;
            let mut addresses = state.tokens_of(guest.id).filter(|token| token.is_confirmed_address());
            ensure(!addresses.any(|token| token.may_assert("victim@example.org")), || {
                "staff with scopes give a guest the victim's email address".into()
            })?;
        }
        Ok(())
    }
}
