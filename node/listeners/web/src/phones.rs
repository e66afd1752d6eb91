//! The endpoints for phones. They need no API token: the use case authenticates a phone by its signature.

use std::net::IpAddr;
use std::time::Duration;

use data_encoding::HEXLOWER;
use quorate_api::{
    AnswerPhone, AnsweredPhone, EnrolPhone, HeardPhone, ListenPhone, Nothing, PhoneOutcome, PhoneQuestion, PhoneWord,
    ProblemKind, PushSubscription, ScanLogin, SubscribePhone,
};
use quorate_app::{PhoneRefused, PhoneToEnrol, SignedAnswer, Subscription};
use quorate_core::phone::{self, Shown};
use quorate_core::{PhoneAnswer, TokenId, site_of};
use quorate_message::msg;
use tokio::time::Instant;
use zeroize::Zeroizing;

use crate::call::{Answer, OpenCall, Reply};
use crate::failure::Failure;
use crate::secret::clear;

/// Time reserved for sending the response if no question came.
const RESPONSE_MARGIN: Duration = Duration::from_secs(1);

pub(crate) async fn enrol(call: OpenCall<EnrolPhone>) -> Answer<Nothing> {
    let (phone, source) = caller(&call)?;
    let EnrolPhone { key, proof, signature } = &call.body;
    let asked = PhoneToEnrol {
        phone,
        key: bytes("key", key)?,
        proof: bytes("proof", proof)?,
        signature: bytes("signature", signature)?,
    };
    call.site.phones.catch_up().await;
    call.site.phones.enrol(asked, source).await.map_err(refused)?;
    Ok(Reply::plain(Nothing))
}

pub(crate) async fn listen(call: OpenCall<ListenPhone>) -> Answer<HeardPhone> {
    let (phone, source) = caller(&call)?;
    let signature = bytes("signature", &call.body.signature)?;
    let mut patience = call.deadline - RESPONSE_MARGIN;
    if call.body.at_once {
        call.site.phones.catch_up().await;
        patience = Instant::now();
    }
    let asked = (phone, call.body.at_ms);
    let recognised = call.site.phones.recognise(asked, &signature, source).await;
    let token = recognised.map_err(refused)?;
    // It waits for seconds, and must not seem idle meanwhile.
    call.has_authenticated();
    let heard = call.site.phones.next_question(&token, patience).await;
    let mut heard = told(&call, heard);
    if call.body.at_once {
        heard.owner = Some(call.site.phones.owner(&token));
        heard.is_woken = call.site.phones.is_woken(&token);
    }
    Ok(Reply::plain(heard))
}

pub(crate) async fn scan(call: OpenCall<ScanLogin>) -> Answer<HeardPhone> {
    let ((id, source), phones) = (caller(&call)?, &call.site.phones);
    let ScanLogin { code, at_ms, signature } = &call.body;
    let (text, signature) = (phone::scans(id, *at_ms, code), bytes("signature", signature)?);
    let token = phones.recognise_by((id, *at_ms), &text, &signature, source).await;
    let token = token.map_err(refused)?;
    let shown = phones.scan(&token, code).await.map_err(refused)?;
    Ok(Reply::plain(told(&call, Some(shown))))
}

pub(crate) async fn subscribe(call: OpenCall<SubscribePhone>) -> Answer<Nothing> {
    let ((id, source), phones) = (caller(&call)?, &call.site.phones);
    let (asked, at_ms) = (call.body.subscription.as_ref(), call.body.at_ms);
    let (endpoint, key) = asked.map_or(("", ""), |it| (it.endpoint.as_str(), it.public_key.as_str()));
    let text = phone::subscribes(id, at_ms, endpoint, key);
    let signature = bytes("signature", &call.body.signature)?;
    let subscription = asked.map(subscription).transpose()?;
    phones.catch_up().await;
    let token = phones.recognise_by((id, at_ms), &text, &signature, source).await;
    let token = token.map_err(refused)?;
    phones.subscribe(&token, subscription.as_ref()).await.map_err(refused)?;
    Ok(Reply::plain(Nothing))
}

fn subscription(asked: &PushSubscription) -> Result<Subscription, Failure> {
    let private_key = Zeroizing::new(bytes("private_key", &clear(&asked.private_key))?);
    let public_key = bytes("public_key", &asked.public_key)?;
    let unusable = |_| refused(PhoneRefused::NotServed);
    Ok(Subscription {
        endpoint: asked.endpoint.clone(),
        private_key: Zeroizing::new(private_key[..].try_into().map_err(unusable)?),
        public_key: public_key[..].try_into().map_err(unusable)?,
    })
}

fn told<T>(call: &OpenCall<T>, heard: Option<Shown>) -> HeardPhone {
    let from: Option<IpAddr> = heard.as_ref().and_then(|shown| shown.station.parse().ok());
    let place = from.and_then(|from| call.site.administrator.geo.geography().locate(from));
    let question = heard.map(|shown| PhoneQuestion {
        id: shown.question.to_string(),
        user: shown.user,
        client: shown.client,
        application: shown.application,
        from: shown.station,
        asked_ms: shown.asked_ms,
        is_numbered: shown.is_numbered,
        is_approval: shown.is_approval,
    });
    HeardPhone {
        question,
        is_near: from.map(|from| site_of(from) == site_of(call.source)),
        country: place.map(|place| place.country.into()),
        owner: None,
        is_woken: None,
    }
}

pub(crate) async fn answer(call: OpenCall<AnswerPhone>) -> Answer<AnsweredPhone> {
    let (phone, source) = caller(&call)?;
    let AnswerPhone {
        question,
        answer,
        number,
        signature,
    } = call.body;
    let said = SignedAnswer {
        phone,
        shown: Shown {
            question: question.id.parse().map_err(|_| refused(PhoneRefused::Stranger))?,
            user: question.user,
            client: question.client,
            application: question.application,
            station: question.from,
            asked_ms: question.asked_ms,
            is_numbered: question.is_numbered,
            is_approval: question.is_approval,
        },
        is_approved: answer == PhoneWord::Approve,
        number: Zeroizing::new(match answer {
            PhoneWord::Approve | PhoneWord::Deny => number,
            PhoneWord::Report => phone::REPORT.into(),
        }),
        signature: bytes("signature", &signature)?,
    };
    call.site.phones.catch_up().await;
    let outcome = match call.site.phones.answer(said, source).await.map_err(refused)? {
        PhoneAnswer::Approved => PhoneOutcome::Approved,
        PhoneAnswer::Denied | PhoneAnswer::Reported => PhoneOutcome::Denied,
        PhoneAnswer::WrongNumber => PhoneOutcome::WrongNumber,
    };
    Ok(Reply::plain(AnsweredPhone { outcome }))
}

fn caller<T>(call: &OpenCall<T>) -> Result<(TokenId, IpAddr), Failure> {
    let phone = call.name().parse().map_err(|_| refused(PhoneRefused::Stranger))?;
    Ok((phone, call.source))
}

fn bytes(field: &str, text: &str) -> Result<Vec<u8>, Failure> {
    let decoded = HEXLOWER.decode(text.as_bytes());
    decoded.map_err(|_| Failure::field(field, msg::is_not_hexadecimal(), msg::use_hexadecimal()))
}

fn refused(refused: PhoneRefused) -> Failure {
    match refused {
        PhoneRefused::Stranger => Failure::new(ProblemKind::Unauthorized).detail(msg::phone_signature_unknown()),
        PhoneRefused::Over => Failure::new(ProblemKind::NotFound).detail(msg::push_request_closed()),
        PhoneRefused::OfAnother => Failure::conflict(msg::qr_code_for_other_phone()),
        PhoneRefused::NotServed => Failure::field("subscription", msg::cannot_be_used(), msg::use_push_subscription()),
        PhoneRefused::TooOften => Failure::new(ProblemKind::TooManyRequests),
        PhoneRefused::Cluster(error) => quorate_app::AdminError::from(error).into(),
    }
}
