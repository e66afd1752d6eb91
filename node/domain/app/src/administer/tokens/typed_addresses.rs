//! Completes the phone numbers that administrators, imports and users enter, before they are checked.

use quorate_core::{Channel, User};
use zeroize::Zeroizing;

use super::Tokens;
use crate::administer::{Material, TokenSpec};
use crate::ports::Contact;
use crate::users::address;

impl Tokens {
    /// The country code for a number that is entered for this user: that of the user's directory, or else the policy's.
    pub(super) fn country_for(&self, owner: Option<&User>) -> String {
        let state = self.submitter.state();
        let of_directory = owner.map(|owner| address::directory_country(&*self.directories, &state, owner));
        of_directory
            .filter(|country| !country.is_empty())
            .unwrap_or_else(|| address::policy_country(&state))
    }

    /// Puts an address into its normal form. An invalid one is left for the check that follows.
    pub(crate) fn complete_address(&self, owner: Option<&User>, channel: Channel, typed: &mut Zeroizing<String>) {
        if let Some(normal) = address::normal(channel, typed, &self.country_for(owner)) {
            *typed = Zeroizing::new(normal);
        }
    }

    /// Does the same for the address of a new token, if it has one.
    pub(crate) fn complete_token(&self, owner: Option<&User>, spec: &mut TokenSpec) {
        if let (Some(channel), Material::Address(typed)) = (spec.kind.channel(), &mut spec.material) {
            self.complete_address(owner, channel, typed);
        }
    }

    /// Normalises contact details that a directory would reject or could not use. Plain ASCII is written as it was
    /// typed, because other programs read it too, and a change of spelling would count as a new address.
    pub(crate) fn repair_contact(&self, user: &User, contact: Contact) -> Contact {
        let repair = |channel, typed: String| match typed.is_ascii() && !typed.contains(['<', ':']) {
            true => typed,
            false => address::normal(channel, &typed, &self.country_for(Some(user))).unwrap_or(typed),
        };
        Contact {
            mobile: contact.mobile.map(|typed| repair(Channel::Sms, typed)),
            mail: contact.mail.map(|typed| repair(Channel::Email, typed)),
        }
    }
}
