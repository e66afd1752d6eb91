//! Quorate as an external MFA method of Microsoft Entra ID, following Microsoft's "external method provider reference".
//!
//! Entra has checked the first factor, and names the user in a signed hint. The answer is an ID token in the implicit
//! flow.

use minicbor::{Decode, Encode};
use quorate_core::audit::{FederationAct, FederationProblem as Problem};
use quorate_core::command::GrantStep;
use quorate_core::federation::EntraSettings;
use quorate_core::{Client, KeyPurpose, Level, LevelRule, SigningAlgorithm, State, Strength, UserId};
use quorate_oauth::jwt::{self, Jwt};
use quorate_oauth::{AuthorizationRequest, Parameters, limits::HINT_BYTES};
use serde_json::{Value, json};

use super::authorize::Redirection;
use super::sign_in::{Login, Reply};
use super::{Exchange, IdentityProvider, Onward, Rejection, SignInRequest, assurance, limits};
use crate::user_named;

/// The attribute that pins a user to one account in Entra ID, whose names can be reassigned.
pub(super) const OBJECT_ID: &str = "entra_object_id";

/// The methods that Entra ID knows. It has none for an email or a static code.
const METHODS: [&str; 5] = ["fido", "otp", "sms", "swk", "tel"];

#[derive(Encode, Decode)]
pub(super) struct EntraRequest {
    #[n(0)]
    subject: String,
    /// Empty if the request had none.
    #[n(1)]
    nonce: String,
    #[n(2)]
    acr: String,
    /// The only methods that it accepts, if it says so.
    #[n(3)]
    amr: Option<Vec<String>>,
}

pub(super) fn redirect_uri(entra: &EntraSettings) -> String {
    format!("{}/common/federation/externalauthprovider", entra.authority)
}

impl IdentityProvider {
    pub(super) async fn read_entra_request(
        &self,
        exchange: &mut Exchange,
        client: &Client,
        to: Redirection,
        parameters: &Parameters,
    ) -> Result<SignInRequest, Rejection> {
        let entra = client.entra().ok_or(Problem::UnknownClient)?;
        let EntraSettings {
            tenant_id,
            app_id,
            authority,
        } = entra;
        let asked = AuthorizationRequest::read(parameters, "id_token")?;
        let hint = Jwt::parse(parameters.require("id_token_hint")?)?;
        let claims = self.verify_by_url(client, &entra.keys_url(), &hint).await?;
        // Entra issues hints already expired, so that they are good for nothing else.
        let issued_ms = claims["iat"].as_u64().unwrap_or(0).saturating_mul(1_000);
        let subject = claims["sub"].as_str().unwrap_or_default();
        jwt::require([
            ("iss", claims["iss"] == format!("{authority}/{tenant_id}/v2.0")),
            ("aud", claims["aud"] == **app_id),
            ("tid", claims["tid"] == **tenant_id),
            ("iat", exchange.received_ms.abs_diff(issued_ms) < limits::ENTRA_HINT_MS),
            ("sub", (1..=HINT_BYTES).contains(&subject.len())),
        ])?;
        let state = self.deps.state();
        let user = self.entra_user(&state, claims)?;
        // A guest can have this tenant's ID too, but the guest's name is chosen by another organisation.
        let is_guest = claims["idp"]
            .as_str()
            .is_some_and(|idp| !is_of_tenant(idp, authority, tenant_id));
        if is_guest && state.user(user).is_none_or(|user| user.attribute(OBJECT_ID).is_empty()) {
            let why = format!("a guest from {} needs the attribute {OBJECT_ID}", claims["idp"]);
            return Err(Rejection::new(Problem::UnknownUser, why));
        }
        exchange.user = Some(user);
        // A guest may have signed in with an emailed passcode, and a mailbox alone must not lead to a token.
        let enrols = client.enrols_first_factor()
            && state
                .user(user)
                .is_some_and(|it| would_enrol(&state, it, self.now_ms()));
        if is_guest && enrols {
            return Err(Rejection::new(
                Problem::WeakLogin,
                "a guest cannot enrol a first token here",
            ));
        }
        let known =
            |all: &Vec<String>| Vec::from_iter(METHODS.map(str::to_owned).into_iter().filter(|it| all.contains(it)));
        // Entra ID lists the kinds of factor that it accepts, as in `possessionorinherence`.
        let acr = asked
            .acr_values
            .iter()
            .find(|acr| acr.split("or").any(|kind| kind == "possession"));
        let request = EntraRequest {
            subject: subject.to_owned(),
            nonce: asked.nonce.clone().unwrap_or_default(),
            amr: asked.essential_amr.as_ref().map(known),
            acr: acr
                .ok_or_else(|| Rejection::new(Problem::WeakLogin, asked.acr_values.join(" ")))?
                .clone(),
        };
        Ok(SignInRequest {
            not_before_ms: u64::MAX,
            user: exchange.user,
            // The new token is kept even if Entra ID has given up by then.
            expires_ms: match client.enrols_first_factor() {
                true => issued_ms + limits::ENTRA_HINT_MS + limits::SECOND_FACTOR_MS,
                false => issued_ms + limits::ENTRA_HINT_MS,
            },
            ..SignInRequest::new(exchange, client, Reply::Entra(to, request))
        })
    }

    pub(super) async fn answer_entra(
        &self,
        exchange: &Exchange,
        login: Login<'_>,
        to: &Redirection,
        asked: &EntraRequest,
    ) -> Result<Onward, Rejection> {
        // Entra counts every answer as MFA.
        if login.admission.strength() < Strength::MultiFactor
            && self.deps.replica.state().level().has(LevelRule::OneStrength)
        {
            return Err(Rejection::new(Problem::WeakLogin, "the login does not count as MFA"));
        }
        // Entra takes exactly one method.
        let accepted = match &asked.amr {
            Some(requested) => Vec::from_iter(requested.iter().map(String::as_str)),
            None => METHODS.to_vec(),
        };
        let method = assurance::code_methods(&login.proof).find(|method| accepted.contains(method));
        let method = method.ok_or_else(|| {
            let why = format!(
                "Entra ID accepts only these of Quorate's methods: [{}]",
                accepted.join(", ")
            );
            Rejection::new(Problem::WeakLogin, why)
        })?;
        let (key, now_ms) = (
            self.active_key(KeyPurpose::Oidc, SigningAlgorithm::Rs256).await?,
            self.now_ms(),
        );
        login.admission.spend(login.client.id, Some(login.user.id))?;
        let step = GrantStep::Assert {
            session: login.session.id,
            message: self.single_use(self.deps.random_id(), now_ms),
            subject: None,
        };
        self.grant(exchange, login.client.id, login.user.id, step).await?;
        self.count(FederationAct::TokensIssued, None);
        let mut claims = json!({
            "iss": login.portal.url,
            "aud": login.client.id.to_string(),
            "sub": asked.subject,
            "acr": asked.acr,
            "amr": [method],
            "iat": now_ms / 1_000,
            "exp": (now_ms + limits::ENTRA_HINT_MS) / 1_000,
        });
        if !asked.nonce.is_empty() {
            claims["nonce"] = asked.nonce.as_str().into();
        }
        Ok(to.respond(
            login.portal,
            &[("id_token", &self.sign_jwt(&key, "JWT", claims).await?)],
        ))
    }

    /// The only user with the object ID of the hint, or else the user with its name. Below the fourth level, the index
    /// of attributes is not kept up to date.
    fn entra_user(&self, state: &State, claims: &Value) -> Result<UserId, Rejection> {
        let object_id = claims["oid"].as_str().filter(|_| state.level() >= Level::FOURTH);
        let holders = object_id.map(|id| self.identities.holders(&self.deps, state, OBJECT_ID, id));
        match (holders.as_deref(), user_of(state, claims)) {
            // Otherwise, anyone who can set the attribute could answer for another user.
            (Some([only]), Ok(named)) if named != only.id => Err(Rejection::new(
                Problem::UnknownUser,
                "the name and the object ID belong to different users",
            )),
            (Some([only]), _) => Ok(only.id),
            (_, named) => named,
        }
    }
}

/// Whether the claim `idp` is an issuer of this tenant, in the form of version 2.0 or 1.0.
fn is_of_tenant(idp: &str, authority: &str, tenant_id: &str) -> bool {
    let rest = [authority, "https://sts.windows.net", "https://sts.chinacloudapi.cn"]
        .into_iter()
        .find_map(|origin| idp.strip_prefix(origin)?.strip_prefix('/'));
    rest.is_some_and(|path| path.split('/').next() == Some(tenant_id))
}

/// The user whose name or principal name is that of the hint. An email address that leads to a user is not enough,
/// because users can often edit their own.
fn user_of(state: &State, claims: &Value) -> Result<UserId, Rejection> {
    let [name, object_id] = ["preferred_username", "oid"].map(|claim| claims[claim].as_str().unwrap_or_default());
    let has = |values: &[&str], wanted| values.iter().any(|value| value.eq_ignore_ascii_case(wanted));
    let user =
        user_named(state, name).filter(
            |user| match (&user.attribute(OBJECT_ID)[..], &user.attribute("upn")[..]) {
                ([], []) => crate::users::names::user_by_own_name(state, name).is_some(),
                // One person's account name can look like another's principal name.
                ([], principal_names) => has(principal_names, name),
                (pinned, _) => has(pinned, object_id),
            },
        );
    user.map(|user| user.id)
        .ok_or_else(|| Rejection::new(Problem::UnknownUser, format_args!("{name}, object ID {object_id}")))
}

/// Whether the user has an invitation, or nothing else to log in with.
fn would_enrol(state: &State, user: &quorate_core::User, now_ms: u64) -> bool {
    let ready = quorate_core::method::ready(state.tokens_of(user.id), now_ms);
    let is_invited = ready
        .iter()
        .any(|token| token.kind == quorate_core::TokenKind::Registration);
    quorate_core::plan::needs_first_token(state, user) && (is_invited || ready.is_empty())
}
