//! The jobs of the helpdesk.

use quorate_api::{
    AskedCaller, AuditRecord, CallerOutcome, CreatedToken, Identification, IdentifyCaller, Nothing, Page, PageQuery,
    ReplaceTokens,
};
use quorate_app::{Identification as Known, StoryError};
use quorate_core::audit::{self, Entry};
use quorate_message::msg;

use super::audit::shape;
use super::{paging, tokens};
use crate::call::{Answer, Call, Reply};
use crate::failure::Failure;
use crate::secret;

pub(crate) async fn logins(call: Call<Nothing>) -> Answer<Page<AuditRecord>> {
    let query: PageQuery = call.query()?;
    let limit = paging::limit(query.limit, "limit")?;
    let before = query.after.as_deref().map(str::parse).transpose();
    let before = before.map_err(|_| paging::bad_cursor(msg::is_incorrect()))?;
    let (helpdesk, user) = (&call.site.administrator.helpdesk, call.user()?.id);
    let recent = helpdesk
        .recent_logins(call.actor, &call.site.audit, user, before, limit)
        .await?;
    let state = call.site.replica.state();
    let records = recent.stories.into_iter().map(|story| audit::AuditRecord {
        seq: story.seq,
        at_ms: story.at_ms,
        entry: Entry::Login(story.login),
        isolated: story.isolated,
    });
    Ok(Reply::plain(Page {
        items: records.map(|record| shape::record(&state, &record)).collect(),
        next: recent.before.map(|before| before.to_string()),
    }))
}

pub(crate) async fn replace(call: Call<ReplaceTokens>) -> Answer<CreatedToken> {
    let (helpdesk, user) = (&call.site.administrator.helpdesk, call.user()?.id);
    let find = |id| call.site.administrator.tokens.find_token(id);
    let lost = call.body.lost.as_deref().map(find).transpose()?;
    let (token, enrolment) = helpdesk.replace_tokens(call.actor, user, call.expected, lost).await?;
    Ok(tokens::created(&token, enrolment, call.site.clock.now_ms()))
}

pub(crate) async fn ask(call: Call<Nothing>) -> Answer<AskedCaller> {
    let token = call.token()?;
    let asked = call.site.administrator.helpdesk.ask_caller(call.actor, &token).await?;
    Ok(Reply::plain(AskedCaller {
        question: asked.question.to_string(),
        number: asked.number.as_ref().map(secret::shown),
    }))
}

pub(crate) async fn identify(call: Call<IdentifyCaller>) -> Answer<Identification> {
    let (helpdesk, user) = (&call.site.administrator.helpdesk, call.user()?.id);
    let known = match (&call.body.code, call.body.question.as_deref().map(str::parse)) {
        (Some(code), None) => {
            helpdesk
                .identify_by_code(call.actor, user, &secret::clear(code))
                .await?
        }
        (None, Some(Ok(question))) => helpdesk.identify_by_phone(call.actor, user, question).await?,
        (None, None) => return Err(Failure::field("code", msg::is_missing(), msg::enter_current_code())),
        (_, Some(_)) => {
            return Err(Failure::field("question", msg::is_incorrect(), msg::use_question_id()));
        }
    };
    let (outcome, token) = match known {
        Known::Identified(token) => (CallerOutcome::Identified, Some(token.id.to_string())),
        Known::WrongCode => (CallerOutcome::WrongCode, None),
        Known::Denied => (CallerOutcome::Denied, None),
        Known::Waiting => (CallerOutcome::Waiting, None),
        Known::Unanswered => (CallerOutcome::Unanswered, None),
        Known::Locked => (CallerOutcome::Locked, None),
    };
    Ok(Reply::plain(Identification { outcome, token }))
}

impl From<StoryError> for Failure {
    fn from(error: StoryError) -> Self {
        match error {
            StoryError::Admin(error) => error.into(),
            StoryError::Audit(error) => error.into(),
        }
    }
}
