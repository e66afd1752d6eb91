//! Sent codes and phone questions in the conversation: which of them a user can choose from, which one is used by
//! default, what the user can enter to choose, and how a challenge asks. Here, "address" means both: where a code is
//! sent, and a phone.
//!
//! Addresses are numbered from 1 in the order of the user's tokens, so a number means the same in every challenge of a
//! conversation.

use std::{fmt::Write, sync::Arc};

use crate::{
    limits,
    login::{ChallengeKind, CodeAsked, Proven, attempt::Attempt, factor, machine::Machine, qr, step::Prompt},
    method::Code,
    stored::{
        configured::Factor,
        records::{Channel, CodeKind, CodeKinds, SentCode, Token, TokenKind},
    },
    values::{ids::CodeId, level::LevelRule},
};

/// The kind of code that this keyword requests, if the factor accepts that kind.
pub(super) fn keyword(factor: Factor, typed: &[u8]) -> Option<CodeKind> {
    let kinds = factor.code_kinds()?;
    CodeKind::of_keyword(&Code::read(typed)).filter(|kind| kinds.contains(*kind))
}

/// The lengths of the keywords that request such codes.
pub(super) fn keyword_lengths(kinds: CodeKinds) -> impl Iterator<Item = usize> {
    kinds.iter().filter_map(CodeKind::keyword).map(str::len)
}

/// The token that the user has chosen in place of entering a code. A number is a choice only if it is the whole input,
/// because a password may end with it.
pub(super) fn chosen(machine: &Machine) -> Option<Arc<Token>> {
    let (factor, typed) = (machine.part()?.factor, machine.typed());
    let addresses = addresses(&machine.attempt, factor, &machine.proofs);
    if let Some(kind) = keyword(factor, typed) {
        let of_kind = Vec::from_iter(addresses.into_iter().filter(|token| token.kind.code_kind() == kind));
        return preferred(&machine.attempt, &of_kind).or(of_kind.first()).cloned();
    }
    let number = Code::read(typed);
    let is_choice = machine.is_whole_field() && number.len() <= 2 && number.iter().all(u8::is_ascii_digit);
    let number: usize = str::from_utf8(&number).ok().filter(|_| is_choice)?.parse().ok()?;
    addresses.into_iter().nth(number.checked_sub(1)?)
}

/// The token that is used without asking: the one that the user chose last, or the only way to prove the factor.
/// Recovery codes do not count as another way, because they are for emergencies.
pub(super) fn obvious(attempt: &Attempt, factor: Factor, proofs: &[Proven]) -> Option<Arc<Token>> {
    let addresses = addresses(attempt, factor, proofs);
    if let Some(token) = preferred(attempt, &addresses) {
        return Some(token.clone());
    }
    // Without a menu, several phones are one way, because all of them are asked.
    let asks_all = attempt.level.has(LevelRule::AllPhones) && !attempt.plan.has_prompts();
    let is_one_way = addresses.len() == 1 || (asks_all && addresses.iter().all(|it| it.kind == TokenKind::Push));
    if !is_one_way || others(attempt, factor, proofs) || attempt.takes_passkey(factor) {
        return None;
    }
    addresses.first().cloned()
}

/// The token to use if the user cannot choose: a phone if there is one, because its user need not type anything.
pub(super) fn first_address(attempt: &Attempt, factor: Factor, proofs: &[Proven]) -> Option<Arc<Token>> {
    let addresses = addresses(attempt, factor, proofs);
    let phone = addresses.iter().find(|token| token.kind == TokenKind::Push);
    phone.or(preferred(attempt, &addresses)).or(addresses.first()).cloned()
}

/// The one that the user chose last.
fn preferred<'a>(attempt: &Attempt, addresses: &'a [Arc<Token>]) -> Option<&'a Arc<Token>> {
    let preferred = attempt.user()?.preferred?;
    addresses.iter().find(|token| token.id == preferred)
}

/// The phones that can prove this factor.
pub(super) fn phones(attempt: &Attempt, factor: Factor, proofs: &[Proven]) -> Vec<Arc<Token>> {
    let mut all = addresses(attempt, factor, proofs);
    all.retain(|token| token.kind == TokenKind::Push);
    all
}

/// Whether the user has another kind of token that proves the factor.
pub(super) fn others(attempt: &Attempt, factor: Factor, proofs: &[Proven]) -> bool {
    let is_other = |token: &Arc<Token>| !token.kind.is_on_request() && token.kind.code_kind() != CodeKind::Recovery;
    unproven(attempt, factor, proofs).any(is_other)
}

/// The token that was asked last in this conversation, and the question; none if the input may be a code.
pub(super) fn awaited(machine: &Machine) -> Option<(Arc<Token>, CodeId)> {
    let (factor, attempt) = (machine.part()?.factor, &machine.attempt);
    let account = attempt.account.as_ref()?;
    if factor::fits(factor, Some(account), machine.typed()) {
        return None;
    }
    let phones = addresses(attempt, factor, &machine.proofs).into_iter();
    let asked = phones.filter_map(|phone| {
        let asked = account.sent_code(phone.id)?;
        let asked_ms = asked.question.as_ref()?.asked_ms;
        let is_ours = asked.conversation == Some(attempt.conversation_id());
        is_ours.then(|| (asked_ms, (phone, asked.id)))
    });
    asked.max_by_key(|(asked_ms, _)| *asked_ms).map(|(_, last)| last)
}

/// What a typed code is compared with: each code that was sent to the token, or (none) the token's own secret.
pub(super) fn sources<'a>(
    attempt: &'a Attempt,
    token: &'a Token,
) -> impl Iterator<Item = (&'a Token, Option<&'a SentCode>)> {
    let sent = attempt
        .account
        .iter()
        .flat_map(|it| [it.sent_code(token.id), it.advance_code(token.id)]);
    let own = token.kind.channel().is_none().then_some(None);
    let all = sent.flatten().map(|sent| Some(&**sent)).chain(own);
    all.filter(|_| !attempt.plan.questions(token))
        .map(move |sent| (token, sent))
}

/// Whether the user already has a valid code for this token, so that none is sent unless the user asks for it.
pub(super) fn has_advance_code(attempt: &Attempt, token: &Token) -> bool {
    let code = attempt
        .account
        .as_ref()
        .and_then(|account| account.advance_code(token.id));
    code.is_some_and(|code| attempt.now_ms < code.expires_ms) && !attempt.plan.questions(token)
}

/// What was just sent.
#[derive(Clone, Copy)]
pub(super) enum Sent<'a> {
    Nothing,
    /// A code to this token's address.
    Code(&'a Token),
    /// Such a code, which no message gateway will take.
    Undeliverable(&'a Token),
    /// Nothing, but this token's address received a code after the previous login.
    Advance(&'a Token),
    /// A question to a phone, where the user has to enter this number.
    Question(&'a str),
    /// A link to this token's address, with its question and the number for its page.
    Link(&'a Token, CodeId, &'a str),
}

/// What a challenge asks for.
pub(super) fn prompt(attempt: &Attempt, asked: Factor, proofs: &[Proven], sent: Sent<'_>) -> Prompt {
    let advance = addresses(attempt, asked, proofs)
        .into_iter()
        .find(|token| has_advance_code(attempt, token));
    let sent = match (sent, &advance) {
        (Sent::Nothing, Some(token)) => Sent::Advance(token),
        _ => sent,
    };
    let text = with_isolation_note(attempt, asked, proofs, text(attempt, asked, proofs, sent));
    let asks = asks(attempt, asked, proofs, sent);
    let prompt = match !matches!(sent, Sent::Question(_) | Sent::Link(..)) && is_secret(attempt, asked) {
        true => Prompt::secret(asks, text),
        false => Prompt::plain(asks, text),
    };
    qr::add(prompt, attempt, asked, proofs)
}

/// Says why a TOTP code will not work, if there is room. Only someone who knows the password learns that.
fn with_isolation_note(attempt: &Attempt, asked: Factor, proofs: &[Proven], text: Box<str>) -> Box<str> {
    const NOTE: &str = "This site is cut off, so codes from authenticator apps do not work now. ";
    let is_due =
        attempt.refuses_totp && attempt.has_proven_password(proofs) && has_kind(attempt, asked, proofs, CodeKind::Totp);
    match is_due && NOTE.len() + text.len() <= limits::PROMPT_BYTES {
        true => format!("{NOTE}{text}").into(),
        false => text,
    }
}

fn asks(attempt: &Attempt, asked: Factor, proofs: &[Proven], sent: Sent<'_>) -> ChallengeKind {
    let (sent_to, number) = match sent {
        Sent::Nothing => (None, None),
        Sent::Code(token) | Sent::Undeliverable(token) | Sent::Advance(token) => (Some(token.hint.clone()), None),
        Sent::Question(number) => (None, Some(number.into())),
        Sent::Link(token, _, number) => (Some(token.hint.clone()), Some(number.into())),
    };
    let addresses = addresses(attempt, asked, proofs);
    let choice = |token: &Arc<Token>| (token.kind.channel(), hint(token, &addresses).into());
    match asked {
        Factor::Password => ChallengeKind::Password,
        Factor::Code(CodeKinds::REGISTRATION) => ChallengeKind::RegistrationCode,
        Factor::Code(_) => ChallengeKind::Code(CodeAsked {
            has_pin: attempt.has_pin(),
            takes_invitation: has_kind(attempt, asked, proofs, CodeKind::Registration),
            takes_passkey: attempt.takes_passkey(asked),
            lacks_code: !others(attempt, asked, proofs),
            takes_two_codes: attempt.may_fix_clock() && has_kind(attempt, asked, proofs, CodeKind::Totp),
            is_numeric: !has_kind(attempt, asked, proofs, CodeKind::Yubikey),
            takes_recovery_code: has_kind(attempt, asked, proofs, CodeKind::Recovery),
            sent_to,
            is_undeliverable: matches!(sent, Sent::Undeliverable(_)),
            is_advance: matches!(sent, Sent::Advance(_)),
            link: match sent {
                Sent::Link(_, question, _) => Some(question),
                _ => None,
            },
            mails_links: attempt.plan.mails_links(),
            number,
            choices: addresses.iter().map(choice).collect(),
            qr: None,
        }),
    }
}

/// Whether the user has a token of this kind that can still prove the factor.
fn has_kind(attempt: &Attempt, asked: Factor, proofs: &[Proven], kind: CodeKind) -> bool {
    unproven(attempt, asked, proofs).any(|token| token.kind.code_kind() == kind)
}

/// Whether the user may type something that is worth stealing: not only a code that works once.
fn is_secret(attempt: &Attempt, asked: Factor) -> bool {
    let Some(kinds) = asked.code_kinds() else {
        return true;
    };
    let lasts = |token: &Arc<Token>| matches!(token.kind.code_kind(), CodeKind::Static | CodeKind::Temporary);
    let has_lasting = factor::tokens_of(attempt.account.as_ref(), asked).any(lasts);
    kinds == CodeKinds::REGISTRATION || attempt.has_pin() || has_lasting
}

/// The text of a challenge. At most [`limits::PROMPT_BYTES`]: entries of a long list that do not fit can still be
/// chosen.
fn text(attempt: &Attempt, asked: Factor, proofs: &[Proven], sent: Sent<'_>) -> Box<str> {
    if asked == Factor::Password {
        return "Enter your password".into();
    }
    if asked == Factor::Code(CodeKinds::REGISTRATION) {
        return "Enter your registration code".into();
    }
    let what = match attempt.has_pin() {
        true => "your PIN and, right after it, the code",
        false => "the code",
    };
    let addresses = addresses(attempt, asked, proofs);
    let others = others(attempt, asked, proofs);
    let alternatives = addresses.len() > 1 || others;
    let nothing_to_choose = matches!(sent, Sent::Nothing) && addresses.is_empty();
    if let Some(own) = attempt.challenge_text.as_ref().filter(|_| nothing_to_choose) {
        return own.clone();
    }
    let has_useless_passkey =
        attempt.account.as_ref().is_some_and(|it| it.has_any_passkey) && !attempt.takes_passkey(asked);
    let has_only_recovery = || nothing_to_choose && !others && has_kind(attempt, asked, proofs, CodeKind::Recovery);
    if has_useless_passkey && !attempt.has_pin() && has_only_recovery() {
        return "Your passkey does not work here. Enter a recovery code".into();
    }
    let mut text = match sent {
        Sent::Code(token) => format!("Enter {what} that was sent to {}", address(token)),
        Sent::Undeliverable(_) if others => format!("The message cannot be sent. Enter {what} of another token"),
        Sent::Undeliverable(_) => "The message cannot be sent. Ask your helpdesk".into(),
        Sent::Advance(token) => format!("Enter {what} that was sent in advance to {}", address(token)),
        Sent::Link(token, _, number) => format!(
            "Open the link that was sent to {} and enter {number} there, then type OK here",
            address(token)
        ),
        Sent::Question(number) => format!("Approve the sign-in on your phone with {number}, then type OK here"),
        Sent::Nothing if addresses.is_empty() && what == "the code" => return "Enter your one-time code".into(),
        Sent::Nothing if addresses.is_empty() => return format!("Enter {what}").into(),
        Sent::Nothing if others && what == "the code" => "Enter your code".into(),
        Sent::Nothing if others => format!("Enter {what}"),
        Sent::Nothing => String::new(),
    };
    let first = if text.is_empty() { "Type " } else { ", or type " };
    let is_list = alternatives || matches!(sent, Sent::Nothing | Sent::Advance(_));
    let choices = addresses.iter().zip(1..).filter(|_| is_list);
    for (place, (token, number)) in choices.enumerate() {
        let mut choice = String::from(if place == 0 { first } else { ", " });
        let _ = match token.kind.channel() {
            Some(channel) => write!(choice, "{number} for {} to {}", channel_name(channel), address(token)),
            None => match hint(token, &addresses) {
                "" => write!(choice, "{number} for your phone"),
                name => write!(choice, "{number} for the phone \"{name}\""),
            },
        };
        if text.len() + choice.len() > limits::PROMPT_BYTES {
            break;
        }
        text.push_str(&choice);
    }
    text.into()
}

/// What tells a token from the others in a menu: its masked address, or the name of one of several phones.
fn hint<'a>(token: &'a Token, menu: &[Arc<Token>]) -> &'a str {
    let is_phone = |token: &Token| token.kind == TokenKind::Push;
    match is_phone(token) && menu.iter().filter(|it| is_phone(it)).count() > 1 {
        true => &token.name[..token.name.floor_char_boundary(limits::MENU_NAME_BYTES)],
        false => &token.hint,
    }
}

fn channel_name(channel: Channel) -> &'static str {
    match channel {
        Channel::Sms => "SMS",
        Channel::Email => "e-mail",
        Channel::Voice => "a call",
    }
}

fn address(token: &Token) -> &str {
    match token.hint.is_empty() {
        true => "you",
        false => &token.hint,
    }
}

/// The user's tokens that work on request and prove this factor, in their order.
fn addresses(attempt: &Attempt, factor: Factor, proofs: &[Proven]) -> Vec<Arc<Token>> {
    let on_request = unproven(attempt, factor, proofs).filter(|token| token.kind.is_on_request());
    let allowed = on_request.filter(|token| token.kind != TokenKind::Push || attempt.may_ask_phone());
    allowed.cloned().collect()
}

/// The user's tokens that prove this factor and have not proven one before.
pub(super) fn unproven<'a>(
    attempt: &'a Attempt,
    asked: Factor,
    proofs: &'a [Proven],
) -> impl DoubleEndedIterator<Item = &'a Arc<Token>> {
    factor::tokens_of(attempt.account.as_ref(), asked).filter(move |token| {
        let mut proven = attempt.former_codes().chain(proofs.iter().filter_map(Proven::code));
        proven.all(|code| code.token != token.id)
    })
}
