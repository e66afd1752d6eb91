//! Invitations and reminders.

use quorate_api::{EnrolmentLink, Invitation, Invite, Invited, Nothing, Page, PageQuery, SendEnrolmentLink};
use quorate_app::lists::{FactorState, UserFilter, open_invitation};
use quorate_app::{InvitationRound, RowOutcome};
use quorate_core::{State, User, UserId, plan};
use quorate_message::msg;

use super::paging;
use crate::call::{Answer, Call, Reply};
use crate::failure::Failure;
use crate::secret;

pub(crate) async fn list(call: Call<Nothing>) -> Answer<Page<Invitation>> {
    let query: PageQuery = call.query()?;
    let after = cursor(query.after.as_deref())?;
    let filter = UserFilter {
        factor: Some(FactorState::Awaited),
        ignores_passkeys: true,
        ..UserFilter::default()
    };
    let (state, now_ms) = (call.site.administrator.state(), call.site.clock.now_ms());
    let users = filter.matches_after(&state, now_ms, after);
    let page = paging::cut(users, &query, |user| user.id.to_string())?;
    Ok(Reply::plain(page.map(|user| shape(&state, user, now_ms))))
}

pub(crate) async fn invite(call: Call<Invite>) -> Answer<Page<Invited>> {
    let (administrator, asked) = (&call.site.administrator, call.body);
    let ways = [!asked.users.is_empty(), asked.group.is_some(), asked.everybody];
    if ways.into_iter().filter(|is_given| *is_given).count() != 1 {
        return Err(Failure::field("users", msg::is_invalid(), msg::set_one_audience()));
    }
    let find = |name: &String| administrator.users.find_user(name).map(|user| user.id);
    let round = InvitationRound {
        users: asked.users.iter().map(find).collect::<Result<_, _>>()?,
        group: asked.group,
        is_reminder: asked.remind,
        is_preview: asked.dry_run,
        after: cursor(asked.after.as_deref())?,
    };
    let (job, next) = administrator.bulk.invite(call.actor, round).await?;
    let state = administrator.state();
    let items = job.rows.iter().enumerate().filter_map(|(place, row)| {
        Some(Invited {
            user: state.user(UserId(row.id))?.name.to_string(),
            result: label(row.fate).to_owned(),
            code: job.code_at(place).map(|code| code.as_str().into()),
        })
    });
    Ok(Reply::plain(Page {
        items: items.collect(),
        next: next.map(|user| user.to_string()),
    }))
}

pub(crate) async fn send_link(call: Call<SendEnrolmentLink>) -> Answer<EnrolmentLink> {
    let (administrator, user) = (&call.site.administrator, call.user()?.id);
    let mut lost = match call.body.lost_phone {
        true => administrator.helpdesk.tokens_on_phone(user),
        false => Vec::new(),
    };
    if let Some(id) = &call.body.lost {
        lost.push(administrator.tokens.find_token(id)?);
    }
    let sent = administrator
        .bulk
        .send_enrolment_link(call.actor, user, call.expected, &lost)
        .await?;
    Ok(Reply::plain(EnrolmentLink {
        result: label(sent.outcome).to_owned(),
        mailed_to: sent.mailed_to,
        expires_ms: sent.expires_ms,
        portal_url: sent.portal_url,
        link: sent.link.as_ref().map(secret::shown),
        code: sent.code.as_ref().map(secret::shown),
    }))
}

fn cursor(after: Option<&str>) -> Result<Option<UserId>, Failure> {
    let read = after.map(str::parse).transpose();
    read.map_err(|_| paging::bad_cursor(msg::is_invalid()))
}

fn shape(state: &State, user: &User, now_ms: u64) -> Invitation {
    let code = open_invitation(state, user, now_ms);
    let sent = code.filter(|code| !state.is_unsent_invitation(code));
    Invitation {
        user: user.name.to_string(),
        user_id: user.id.to_string(),
        groups: plan::groups_of(user).map(str::to_owned).collect(),
        mailed_to: sent.map(|code| code.hint.to_string()).unwrap_or_default(),
        valid: FactorState::ignoring_passkeys(state, user, now_ms) == FactorState::Invited,
        queued: code.is_some_and(|code| state.is_queued_invitation(code)),
        expires_ms: sent.and_then(|code| code.expires_ms),
    }
}

pub(super) fn label(fate: RowOutcome) -> &'static str {
    match fate {
        RowOutcome::Mailed => "mailed",
        RowOutcome::Queued => "queued",
        RowOutcome::MailUnconfirmed => "mail_unconfirmed",
        RowOutcome::NoAddress => "no_address",
        RowOutcome::AddressWaiting => "address_waiting",
        RowOutcome::ResetByEmail => "reset_by_email",
        RowOutcome::NoGateway => "no_gateway",
        RowOutcome::NoPassword => "no_password",
        RowOutcome::HasPin => "has_pin",
        RowOutcome::NowhereToEnrol => "nowhere_to_enrol",
        RowOutcome::AlreadyInvited => "already_invited",
        RowOutcome::NotInvited => "not_invited",
        RowOutcome::NotMailable => "not_mailable",
        RowOutcome::HasEnrolled => "has_enrolled",
        RowOutcome::HadFactor => "had_factor",
        RowOutcome::Disabled => "disabled",
        RowOutcome::AboveRole => "above_role",
        RowOutcome::OwnApprover => "own_approver",
        RowOutcome::ProtectedAdmin => "protected_admin",
        RowOutcome::NoRoom => "too_many_tokens",
        RowOutcome::Changed | RowOutcome::Gone => "changed",
        // These belong to other bulk actions.
        RowOutcome::Applied
        | RowOutcome::AlreadySo
        | RowOutcome::Own
        | RowOutcome::Unverified
        | RowOutcome::NoDevice
        | RowOutcome::Ended
        | RowOutcome::Lost => "skipped",
    }
}
