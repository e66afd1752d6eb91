//! Keeps the restrictions of a directory's user from a deletion until the directory creates the user again (ADR 82).

use minicbor::{Decode, Encode};

use crate::{
    audit::{ChangeKind, Object},
    change::{Decide, Effect, Terms},
    limits,
    plan::is_newcomer,
    rules::renamed_users::refused_names,
    stored::{
        configured::RuleAction,
        event::{Event, UserEvent},
        permissions::Permission,
        records::{Group, Issuer, KeptRestrictions, Mfa, Restrictions, Role, Trust, User},
        state::State,
    },
    values::{
        ids::{Revision, UserId},
        level::{Level, LevelRule},
        outcome::Refusal,
    },
};

/// Lifts all restrictions that are kept of a deleted user. Only a super admin may, because no one knows which role
/// the user will return with.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct LiftRestrictions {
    /// The ID that the user had.
    #[n(0)]
    pub user: UserId,
}

impl Decide for LiftRestrictions {
    fn required_level(&self) -> Level {
        LevelRule::KeptRestrictions.level()
    }

    fn terms(&self, _: &State) -> Terms {
        Terms::new(ChangeKind::LiftRestrictions, Permission::OverridePolicy)
    }

    fn decide(&self, state: &State, _: Revision) -> Result<Effect, Refusal> {
        let kept = state.kept_restrictions(self.user).ok_or(Refusal::NotFound)?;
        let dropped = Event::User(UserEvent::RestrictionsDropped(kept.user));
        Ok(Effect::new(Object::User(kept.user), &*kept.name, vec![dropped]))
    }
}

impl State {
    /// The event that keeps the restrictions of a user who is being deleted; none if there is nothing to keep.
    pub(super) fn keep_restrictions(&self, user: &User) -> Option<Event> {
        let restrictions = self.keeps_restrictions_of(user).then(|| self.restrictions_of(user));
        let kept = KeptRestrictions {
            restrictions: restrictions.filter(|it| !it.is_empty())?,
            user: user.id,
            name: user.name.to_string().into(),
            entry: self.entry_key(user),
            since_ms: self.stamp().ms,
        };
        Some(Event::User(UserEvent::RestrictionsKept(kept.into())))
    }

    pub(crate) fn keeps_restrictions_of(&self, user: &User) -> bool {
        user.origin.is_some() && self.level().has(LevelRule::KeptRestrictions)
    }

    /// Refuses an event that would keep more than [`limits::KEPT_RESTRICTIONS`].
    pub(crate) fn check_room_for_restrictions(&self, event: &Event) -> Result<(), Refusal> {
        let adds = matches!(event, Event::User(UserEvent::RestrictionsKept(_)));
        Refusal::LimitReached.unless(!adds || self.kept_restrictions_count() < limits::KEPT_RESTRICTIONS)
    }

    /// Imposes on a user what is kept for the user's entry. Returns the events that drop it from the table.
    pub(crate) fn resume_restrictions(&self, user: &mut User) -> Vec<Event> {
        let mut events = Vec::new();
        for kept in self.kept_for(user) {
            let mut restrictions = kept.restrictions.clone();
            if let Some(scopes) = &mut restrictions.scopes {
                *scopes = scopes.iter().copied().filter(|id| self.scope(*id).is_some()).collect();
            }
            // The previous addresses are not kept, so the present ones count as changed.
            let wait_ms = self.policy().address_wait_ms.filter(|_| restrictions.had_factor);
            let until_ms = wait_ms.map(|wait_ms| self.stamp().ms.saturating_add(wait_ms));
            restrictions.address_wait_until_ms = restrictions.address_wait_until_ms.max(until_ms);
            restrictions.impose(user, self.stamp().ms);
            events.push(Event::User(UserEvent::RestrictionsDropped(kept.user)));
        }
        events
    }

    /// The user without the local groups and attributes that are not kept, because they may restrict or grant.
    pub(crate) fn without_unkept_settings(&self, user: &User) -> User {
        let is_tested = |group: &Group| {
            self.rules().any(|rule| names_local(&rule.when.groups, group))
                || self.reply_rules().any(|rule| names_local(&rule.when.groups, group))
                || self
                    .applications()
                    .flat_map(|it| it.waves())
                    .any(|wave| wave.group.means(group, None))
        };
        let mut user = user.clone();
        if let Some(local) = user.local.as_deref_mut() {
            let others = local
                .groups
                .iter()
                .filter(|it| self.refuses_local_group(it) || !is_tested(it));
            local.groups = others.cloned().collect();
            local.attributes = None;
        }
        user
    }

    /// Whether a rule refuses the members of this local group. A disabled rule counts, because it may be enabled again.
    pub(crate) fn refuses_local_group(&self, group: &Group) -> bool {
        self.rules()
            .any(|rule| rule.then == RuleAction::Refuse && names_local(&rule.when.groups, group))
    }

    fn restrictions_of(&self, user: &User) -> Restrictions {
        let (policy, now_ms, local) = (self.policy(), self.stamp().ms, user.local.as_deref());
        // A role that was set by hand does not return, so its requirements become the user's own.
        let loses_role = user.role != Role::User && user.mapped_role.is_none();
        let own_mfa = user.mapped_role.as_ref().map_or(user.mfa, |mapped| mapped.own_mfa);
        let groups = local.into_iter().flat_map(|local| local.groups.iter());
        Restrictions {
            is_disabled: !user.enabled,
            ends_ms: user.ends_ms,
            needs_mfa: own_mfa == Mfa::Required || (loses_role && user.needs_mfa(policy)),
            denies_trust: user.trust == Trust::Denied || (loses_role && !user.may_trust(policy)),
            had_factor: !is_newcomer(self, user),
            groups: groups.filter(|it| self.refuses_local_group(it)).cloned().collect(),
            enrol_by_ms: local.filter(|it| !it.enrol_by_extends).and_then(|it| it.enrol_by_ms),
            locked_until_ms: user.locked_until_ms.filter(|_| user.locked_at(now_ms)),
            address_wait_until_ms: user.address_wait_at(now_ms),
            password_reset_by: user.password_reset_by,
            unconfirmed_password: user.password_issuer.is_some_and(|it| it != Issuer::SuperAdmin),
            refused_names: refused_names(self, std::slice::from_ref(&user.name)),
            scopes: user.own_scopes().map(Box::from),
        }
    }
}

fn names_local(named: &[Group], group: &Group) -> bool {
    named.iter().any(|named| named.means(group, None))
}
