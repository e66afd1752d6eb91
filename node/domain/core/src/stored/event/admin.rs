//! Events of administration: settings that exist only once, API tokens, pending changes, and the answers to requests.

use std::sync::Arc;

use crate::{
    audit::{ChangeEntry, Entry},
    cluster_settings::ClusterSettings,
    limits,
    stored::{
        records::{ApiToken, Appearance, ConsoleSettings, DefaultLanguage, MessageText, Pending, Policy, Retention},
        state::State,
    },
    values::ids::{ApiTokenId, Fingerprint, PendingId, Revision},
};

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum AdminEvent {
    /// The policy was changed.
    PolicySet(Policy),
    /// The retention rule was changed.
    RetentionSet(Retention),
    /// The settings of the console were changed.
    ConsoleSet(ConsoleSettings),
    /// The settings that all nodes share were changed.
    ClusterSettingsSet(Arc<ClusterSettings>),
    /// The appearance was changed.
    AppearanceSet(Arc<Appearance>),
    /// A text of messages was set.
    TextSaved(Arc<MessageText>),
    /// A text was removed: the built-in one, if any, applies again.
    TextRemoved(Arc<MessageText>),
    /// The language for users whose own language has no text was set.
    DefaultLanguageSet(DefaultLanguage),
    /// A bearer token was created or changed.
    ApiTokenSaved(ApiToken),
    /// A bearer token was deleted.
    ApiTokenDeleted(ApiTokenId),
    /// A change is pending until it is confirmed.
    PendingSaved(Arc<Pending>),
    /// A pending change was confirmed or taken back.
    PendingSettled(PendingId),
    /// A change was added to the audit.
    ChangeRecorded(ChangeEntry),
    /// A request was answered; a repeated proposal gets the same answer for a while.
    RequestAnswered {
        request: Fingerprint,
        /// The revision given to everything it changed.
        revision: Revision,
    },
    /// As `RequestAnswered`, but remembered for as long as a challenge can be answered.
    AnswerKept {
        request: Fingerprint,
        /// The revision given to everything it changed.
        revision: Revision,
    },
    /// A revision was assigned without an administrative request.
    RevisionSpent(Revision),
}

impl AdminEvent {
    pub(super) fn apply(&self, state: &mut State) {
        match self {
            Self::PolicySet(policy) => {
                state.limit_advance_codes(policy.advance_code_ms);
                state.put_policy(policy.clone());
            }
            Self::RetentionSet(retention) => state.put_retention(*retention),
            Self::ConsoleSet(settings) => state.put_console(settings.clone()),
            Self::ClusterSettingsSet(settings) => state.put_cluster_settings(settings.clone()),
            Self::AppearanceSet(appearance) => state.put_appearance(appearance.clone()),
            Self::TextSaved(text) => state.put_text(text.clone()),
            Self::TextRemoved(text) => state.drop_text(text),
            Self::DefaultLanguageSet(default) => state.put_default_language(default.clone()),
            Self::ApiTokenSaved(token) => state.put_api_token(token.clone()),
            Self::ApiTokenDeleted(token) => state.drop_api_token(*token),
            Self::PendingSaved(pending) => state.put_pending(pending.clone()),
            Self::PendingSettled(pending) => state.drop_pending(*pending),
            Self::ChangeRecorded(entry) => {
                state.learn_from_change(entry);
                state.append_audit(Entry::Changed(entry.clone()));
            }
            Self::RequestAnswered { request, revision } => state.answer(*request, *revision, limits::ANSWER_MEMORY_MS),
            Self::AnswerKept { request, revision } => state.answer(*request, *revision, limits::CONVERSATION_MEMORY_MS),
            Self::RevisionSpent(revision) => state.spend(*revision),
        }
    }
}
