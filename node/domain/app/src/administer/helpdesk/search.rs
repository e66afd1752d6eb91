//! One search for users, tokens and configured objects: by name, email, phone number, serial number or IP address.
//!
//! It reads every user and token once, away from the threads that serve logins; there is no index to keep.
//!
//! Caveats
//! - Addresses of tokens are sealed. Only those whose masked form fits are opened, and a fragment finds none of them,
//!   so that the search does not spell out what the mask hides.
//! - People are found by IP address only among the newest records of the audit.

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::sync::Arc;

use quorate_core::audit::{Entry, Object};
use quorate_core::{Actor, Channel, Permission, State, Station, Token, TokenId, TokenKind, User, UserId, method};
use unicode_normalization::UnicodeNormalization;
use unicode_normalization::char::is_combining_mark;

use super::Helpdesk;
use super::story::{StoryError, newest};
use crate::administer::AdminError;
use crate::audit::{AuditFilter, AuditReader};
use crate::limits;
use crate::users::address::{self, SoughtEmail, SoughtNumber};

/// What a search has found: at most [`limits::FINDINGS`] of each kind, the best first.
#[derive(Debug, Default)]
pub struct Findings {
    pub people: Vec<(Arc<User>, FoundBy)>,
    /// How many people match, listed or not.
    pub people_count: usize,
    pub tokens: Vec<Arc<Token>>,
    /// Empty unless the actor may read the configuration.
    pub objects: Vec<Object>,
    /// How many configured objects match, listed or not.
    pub objects_count: usize,
}

/// Why a person was found, the best reason first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum FoundBy {
    /// The text is what the person logs in with.
    LoginName,
    Mail,
    Number,
    /// The person has logged in from this IP address.
    Address,
    StartOfName,
    PartOfName,
    Serial,
}

impl Helpdesk {
    /// Searches.
    ///
    /// # Errors
    /// [`StoryError`].
    pub async fn search(&self, actor: Actor, audit: &AuditReader, text: &str) -> Result<Findings, StoryError> {
        let state = self.submitter.state();
        actor.permit(&state, Permission::ReadUsers)?;
        let text: String = text.trim().chars().take(limits::SEARCH_CHARS).collect();
        let mut sought = Sought::new(&text, &address::policy_country(&state));
        if sought.words.is_empty() {
            return Ok(Findings::default());
        }
        let mut known = BTreeMap::new();
        if let Some(address) = sought.address {
            let seen = seen_at(audit, address).await?.into_iter();
            let seen = seen.filter(|user| actor.may_read_logins(&state, *user).is_ok());
            known.extend(seen.map(|user| (user, FoundBy::Address)));
        }
        let named = self.users.find_user(&text).ok();
        known.extend(named.map(|user| (user.id, FoundBy::LoginName)));
        let helpdesk = self.clone();
        let scan = move || {
            let tokens = helpdesk.scan_tokens(&state, &mut sought, &mut known);
            let (people, people_count) = scan_people(&state, &mut sought, &known);
            let (objects, objects_count) = match actor.permit(&state, Permission::ReadConfiguration) {
                Ok(_) => scan_objects(&state, &mut sought),
                Err(_) => (Vec::new(), 0),
            };
            Findings {
                people,
                people_count,
                tokens,
                objects,
                objects_count,
            }
        };
        Ok(crate::run_blocking(scan).await.map_err(|_| AdminError::Overloaded)?)
    }

    /// Returns the tokens that are found by their serial number, and notes the owners of all that are found.
    fn scan_tokens(
        &self,
        state: &State,
        sought: &mut Sought,
        owners: &mut BTreeMap<UserId, FoundBy>,
    ) -> Vec<Arc<Token>> {
        let mut tokens = Vec::new();
        for token in state.tokens_after(None) {
            if let Some(by) = self.address_match(token, sought) {
                owners.entry(token.user).or_insert(by);
            } else if sought.is_serial(token) {
                owners.entry(token.user).or_insert(FoundBy::Serial);
                tokens.push(token);
            }
        }
        // The whole serial number comes before longer ones that contain it.
        tokens.sort_by_key(|token| token.name.len());
        tokens.into_iter().take(limits::FINDINGS).cloned().collect()
    }

    fn address_match(&self, token: &Token, sought: &Sought) -> Option<FoundBy> {
        let opens_to = |is_sought: &dyn Fn(&str) -> bool| {
            let opened = self.tokens.open_secret(token);
            opened.is_ok_and(|address| str::from_utf8(&address).is_ok_and(is_sought))
        };
        match token.kind.channel()? {
            Channel::Email => {
                let mail = sought.mail.as_ref().filter(|mail| mail.fits_hint(&token.hint))?;
                opens_to(&|stored| mail.is(stored)).then_some(FoundBy::Mail)
            }
            Channel::Sms | Channel::Voice => {
                let number = sought.number.as_ref().filter(|number| number.fits_hint(&token.hint))?;
                opens_to(&|stored| number.is(stored)).then_some(FoundBy::Number)
            }
        }
    }
}

fn scan_people(
    state: &State,
    sought: &mut Sought,
    known: &BTreeMap<UserId, FoundBy>,
) -> (Vec<(Arc<User>, FoundBy)>, usize) {
    let found = state.users_after(None).filter_map(|user| {
        let reasons = known.get(&user.id).copied().into_iter();
        Some((user, reasons.chain(sought.person_match(user)).min()?))
    });
    let mut found: Vec<_> = found.collect();
    found.sort_by_key(|(_, by)| *by);
    let best = found.iter().take(limits::FINDINGS);
    (best.map(|(user, by)| (Arc::clone(user), *by)).collect(), found.len())
}

fn scan_objects(state: &State, sought: &mut Sought) -> (Vec<Object>, usize) {
    let address = sought.address;
    let has_address = |object: Object| match (object, address) {
        (Object::Client(id), Some(address)) => {
            let client = state.client(id);
            client.is_some_and(|client| client.networks.iter().any(|network| network.contains(address)))
        }
        _ => false,
    };
    let all = state.configured_objects();
    let mut found = Vec::from_iter(all.filter(|&(object, name)| has_address(object) || sought.is_in(&[name])));
    // The whole name comes before longer ones that contain it.
    found.sort_by_key(|(_, name)| name.len());
    let best = found.iter().take(limits::FINDINGS);
    (best.map(|(object, _)| *object).collect(), found.len())
}

async fn seen_at(audit: &AuditReader, address: IpAddr) -> Result<Vec<UserId>, StoryError> {
    let page = audit
        .list(newest(AuditFilter::default(), 0..u64::MAX, limits::AUDIT_PAGE_MAX))
        .await?;
    let users = page.records.iter().filter_map(|record| {
        let Entry::Login(login) = &record.entry else {
            return None;
        };
        let station = Station::read(login.facts.calling_station_id.as_deref()?);
        login.user.filter(|_| station == Station::Address(address))
    });
    Ok(users.collect())
}

/// The text of a search, in each of the ways it can be meant.
struct Sought {
    /// Folded; all of them have to occur.
    words: Vec<String>,
    mail: Option<SoughtEmail>,
    number: Option<SoughtNumber>,
    address: Option<IpAddr>,
    token: Option<TokenId>,
    /// Names of tokens such as "phone" are no serial numbers.
    has_digit: bool,
    /// Reused for every candidate.
    folded: String,
}

impl Sought {
    fn new(text: &str, country: &str) -> Self {
        let folded = search_key(text);
        Sought {
            words: folded
                .split([' ', ','])
                .filter(|word| !word.is_empty())
                .map(str::to_owned)
                .collect(),
            mail: SoughtEmail::new(text),
            number: SoughtNumber::new(text, country),
            address: text.parse().ok(),
            token: text.parse().ok(),
            has_digit: text.bytes().any(|byte| byte.is_ascii_digit()),
            folded,
        }
    }

    fn person_match(&mut self, user: &User) -> Option<FoundBy> {
        let origin = user.origin.as_ref();
        let (mail, mobile) = origin.map_or(("", ""), |origin| (&*origin.mail, &*origin.mobile));
        if self.mail.as_ref().is_some_and(|sought| sought.is(mail)) {
            return Some(FoundBy::Mail);
        }
        if self.number.as_ref().is_some_and(|sought| sought.is(mobile)) {
            return Some(FoundBy::Number);
        }
        if !self.is_in(&[&user.name.name, "@", &user.name.domain, " ", &user.display_name]) {
            return None;
        }
        let starts = |word: &String| self.folded.split([' ', '.', '-']).any(|part| part.starts_with(word));
        Some(match self.words.iter().all(starts) {
            true => FoundBy::StartOfName,
            false => FoundBy::PartOfName,
        })
    }

    /// A YubiKey is found by touching it, too: its codes begin with its public ID.
    fn is_serial(&mut self, token: &Token) -> bool {
        let is_touched = matches!((token.kind, &self.words[..]),
            (TokenKind::Yubikey { public_id }, [word]) if word.starts_with(&method::modhex(&public_id)));
        is_touched || self.token == Some(token.id) || self.has_digit && self.is_in(&[&token.name])
    }

    fn is_in(&mut self, parts: &[&str]) -> bool {
        self.folded.clear();
        parts.iter().for_each(|part| fold(part, &mut self.folded));
        self.words.iter().all(|word| self.folded.contains(word))
    }
}

/// A text as the search compares it.
#[must_use]
pub fn search_key(text: &str) -> String {
    let mut folded = String::new();
    fold(text, &mut folded);
    folded
}

/// Appends a text in lower case and without accents: nobody hears them on the phone.
fn fold(text: &str, folded: &mut String) {
    if text.is_ascii() {
        let start = folded.len();
        folded.push_str(text);
        folded[start..].make_ascii_lowercase();
    } else {
        let text = quorate_address::straight_apostrophes(text);
        let letters = text
            .nfkd()
            .filter(|c| !is_combining_mark(*c))
            .flat_map(char::to_lowercase);
        folded.extend(letters.map(|letter| if letter == 'ı' { 'i' } else { letter }));
    }
}
