//! Statistics: counts of logins, and when tokens and clients were last used.

use std::ops::Range;
use std::sync::Arc;

use quorate_api::{
    ClientUse, LoginCount, LoginResult, Nothing, Page, PageQuery, Statistics, StatisticsQuery, TokenUse, TokenUseQuery,
};
use quorate_app::{Dimension, LoginGroup, LoginQuery, LoginStatistics, StatisticsError, count_logins};
use quorate_core::audit::Object;
use quorate_core::{State, Token, TokenId, UserId};
use quorate_message::msg;

use super::mirror::Mirror;
use super::{audit, name_of, paging};
use crate::call::{Answer, Call, Reply};
use crate::failure::Failure;
use crate::limits;

pub(super) const HOUR_MS: u64 = 3_600_000;

/// The period that is counted unless the request says otherwise: 30 days.
const USUAL_HOURS: u64 = 30 * 24;

pub(crate) async fn logins(call: Call<Nothing>) -> Answer<Statistics> {
    let query: StatisticsQuery = call.query()?;
    let hours = hours(&query, call.site.clock.now_ms())?;
    let state = call.site.replica.state();
    let client = query.client.as_deref().map(|text| audit::client(&state, text));
    let question = LoginQuery {
        hours: hours.clone(),
        client: client.transpose()?,
        by: dimensions(query.by.as_deref().unwrap_or_default())?,
    };
    let standing = call.site.statistics.standing();
    let groups = read(&call.site.statistics, move |store| count_logins(store, &question)).await?;
    let items = groups.into_iter().map(|(group, logins)| shape(&state, group, logins));
    let from_ms = hours.start * HOUR_MS;
    Ok(Reply::plain(Statistics {
        from_ms,
        until_ms: hours.end * HOUR_MS,
        items: items.collect(),
        behind: standing.behind,
        complete_from_ms: Some(standing.complete_from_ms).filter(|complete_ms| *complete_ms > from_ms),
    }))
}

/// Full hours that contain the period.
fn hours(query: &StatisticsQuery, now_ms: u64) -> Result<Range<u64>, Failure> {
    let end = query.until_ms.unwrap_or(now_ms).div_ceil(HOUR_MS);
    let start = match query.from_ms {
        Some(from_ms) => from_ms / HOUR_MS,
        None => end.saturating_sub(USUAL_HOURS),
    };
    match start <= end {
        true => Ok(start..end),
        false => Err(Failure::field("from_ms", msg::is_after_end(), msg::use_earlier_time())),
    }
}

fn dimensions(by: &str) -> Result<Vec<Dimension>, Failure> {
    let words = by.split(',').map(str::trim).filter(|word| !word.is_empty());
    words.map(dimension).collect()
}

fn dimension(word: &str) -> Result<Dimension, Failure> {
    Ok(match word {
        "hour" => Dimension::Hour,
        "day" => Dimension::Day,
        "client" => Dimension::Client,
        "method" => Dimension::Method,
        "result" => Dimension::Result,
        "reason" => Dimension::Reason,
        _ => {
            return Err(Failure::field("by", msg::has_unknown_grouping(), msg::use_groupings()));
        }
    })
}

fn shape(state: &State, group: LoginGroup, logins: u64) -> LoginCount {
    LoginCount {
        at_ms: group.hour.map(|hour| hour * HOUR_MS),
        client: group.client.map(|client| name_of(state, client)),
        method: group.method.map(|method| method.into_str().to_owned()),
        result: group.result.map(LoginResult::from_internal),
        reason: group.reason.map(str::to_owned),
        logins,
    }
}

pub(crate) async fn clients(call: Call<Nothing>) -> Answer<Page<ClientUse>> {
    let query: PageQuery = call.query()?;
    let state = call.site.replica.state();
    let after = query.after.as_deref();
    let clients = state
        .clients()
        .skip_while(|client| after.is_some_and(|after| &*client.name <= after));
    let page = paging::cut(clients.cloned(), &query, |client| client.name.to_string())?;
    let items = read(&call.site.statistics, move |statistics| {
        let items = page.items.iter().map(|client| {
            Ok(ClientUse {
                client: client.name.to_string(),
                last_used_ms: statistics.object_used_ms(Object::Client(client.id))?,
            })
        });
        items.collect::<Result<Vec<_>, StatisticsError>>()
    });
    Ok(Reply::plain(Page {
        items: items.await?,
        next: page.next,
    }))
}

pub(crate) async fn tokens(call: Call<Nothing>) -> Answer<Page<TokenUse>> {
    let query: TokenUseQuery = call.query()?;
    let limit = paging::limit(query.limit, "limit")?;
    let after: Option<TokenId> = query.after.as_deref().and_then(|id| id.parse().ok());
    let user = match &query.user {
        Some(name) => Some(call.site.administrator.users.find_user(name)?.id),
        None => None,
    };
    let state = call.site.replica.state();
    let page = read(&call.site.statistics, move |statistics| {
        let mut page = Page::whole(Vec::new());
        let mut tokens = tokens_of(&state, user, after).enumerate().peekable();
        while let Some((place, token)) = tokens.next() {
            let last_used_ms = statistics.token_used_ms(token.id)?;
            let is_unused = |since_ms| last_used_ms.is_none_or(|last_ms| last_ms < since_ms);
            if query.unused_since_ms.is_none_or(is_unused) {
                page.items.push(TokenUse {
                    token: token.id.to_string(),
                    user: state
                        .user(token.user)
                        .map_or_else(String::new, |user| user.name.to_string()),
                    last_used_ms,
                });
            }
            if page.items.len() == limit || place + 1 == limits::TOKENS_SCANNED {
                page.next = tokens.peek().map(|_| token.id.to_string());
                break;
            }
        }
        Ok(page)
    });
    Ok(Reply::plain(page.await?))
}

/// The tokens of one user or of all, without those in stock, in the order of their IDs.
fn tokens_of(
    state: &State,
    user: Option<UserId>,
    after: Option<TokenId>,
) -> Box<dyn Iterator<Item = &Arc<Token>> + '_> {
    match user {
        None => Box::new(state.tokens_after(after).filter(|token| token.user != UserId(0))),
        Some(user) => {
            let mut own: Vec<_> = state.tokens_of(user).filter(|token| Some(token.id) > after).collect();
            own.sort_by_key(|token| token.id);
            Box::new(own.into_iter())
        }
    }
}

/// Reads on a thread that may block.
pub(super) async fn read<T: Send + 'static>(
    statistics: &Arc<dyn LoginStatistics>,
    read: impl FnOnce(&dyn LoginStatistics) -> Result<T, StatisticsError> + Send + 'static,
) -> Result<T, Failure> {
    let statistics = Arc::clone(statistics);
    match tokio::task::spawn_blocking(move || read(&*statistics)).await {
        Ok(Ok(answer)) => Ok(answer),
        Ok(Err(StatisticsError::TooManyGroups)) => Err(Failure::field(
            "by",
            msg::returns_too_many_groups(quorate_app::limits::LOGIN_GROUPS),
            msg::use_shorter_period(),
        )),
        Ok(Err(StatisticsError::Store(error))) => Err(Failure::internal(error)),
        Err(error) => Err(Failure::internal(error)),
    }
}
