//! The secret values of reply rules.

use quorate_core::reply::{MASK, dictionary};
use quorate_core::{ReplyAttribute, ReplyRuleId, limits};
use zeroize::Zeroizing;

use super::{ConfiguredObjects, Edit};

impl ConfiguredObjects {
    /// Seals the value of each Tunnel-Password in the draft, and leaves [`MASK`] in its place. A value that already is
    /// the mask keeps the stored password with the same tag.
    pub fn seal_reply_secrets(&self, edit: &mut Edit<ReplyRuleId>) {
        let mut stored = edit.previous().map_or_else(Vec::new, |rule| rule.attributes.to_vec());
        let is_secret = |it: &&mut ReplyAttribute| dictionary::named(&it.name).is_some_and(|it| it.is_sealed);
        let draft = &mut edit.draft;
        for attribute in draft.settings.attributes.iter_mut().filter(is_secret) {
            let typed = Zeroizing::new(std::mem::replace(&mut attribute.value, MASK.into()));
            let sealed = if &**typed == MASK {
                let mut same_tag = stored.iter_mut().filter(|it| it.tag == attribute.tag);
                same_tag.find_map(|it| it.secret.take())
            } else {
                let fits = (1..=limits::TUNNEL_PASSWORD_BYTES).contains(&typed.len());
                let is_valid = fits && !typed.contains(char::is_control);
                is_valid.then(|| self.seal(edit.id, typed.as_bytes()))
            };
            // The rule's own check reports an empty secret as an invalid value.
            attribute.secret = Some(sealed.unwrap_or_default());
        }
    }
}
