//! Explains which RADIUS methods of a client cannot work, or are unsafe, as it is configured.
//!
//! These are warnings and not errors, because a client may serve only some users, and because the fix is often in
//! another object. They consider the client's own application, and not those that rules choose.

use quorate_core::{
    ApplicationSettings, ClientSettings, CodeKind, RadiusMethod, RadiusOptions, Role, State, TlsProfileId,
};
use quorate_message::{Message, msg};

use super::ConfiguredObjects;
use crate::authenticate::has_conflicting_uses;
use crate::limits;

impl ConfiguredObjects {
    /// The warnings about a client's RADIUS options, the most serious first.
    #[must_use]
    pub fn client_warnings(&self, client: &ClientSettings) -> Vec<Message> {
        let (state, options) = (self.submitter.state(), client.radius());
        let Some(application) = state.application(client.application) else {
            return Vec::new();
        };
        let unchecked = titles(options, RadiusMethod::is_tunnelled).filter(|_| client.modes.passcode_only);
        let mut warnings = Vec::from_iter(unchecked.map(msg::tunnel_hides_password));
        warnings.extend(certificates(&state, options));
        for upstream in state.upstreams().filter(|it| options.upstreams().any(|id| id == it.id)) {
            if !upstream.enabled {
                warnings.push(msg::client_upstream_is_disabled(&upstream.name));
            }
            if has_conflicting_uses(&state, upstream) {
                warnings.push(msg::proxy_target_checks_passwords(&upstream.name));
            }
        }
        let checks_password = application.asks_for_password() && !client.modes.passcode_only;
        if checks_password {
            warnings.extend(self.password_stores(&state, options, application));
            let exposing = titles(options, |method| !method.uses_tls() && method != RadiusMethod::Pap);
            warnings.extend(exposing.map(msg::method_is_weak));
        } else {
            warnings.extend(codes_alone(options, application));
        }
        warnings.extend(push_timeout(client, application));
        warnings
    }

    fn password_stores(
        &self,
        state: &State,
        options: &RadiusOptions,
        application: &ApplicationSettings,
    ) -> Vec<Message> {
        let uses_mschap = options.methods.iter().any(|method| method.uses_mschapv2());
        if let Some(upstream) = options.password_upstream.and_then(|id| state.upstream(id)) {
            let has_code_in_name = uses_mschap && application.asks_for_code();
            return Vec::from_iter(has_code_in_name.then(|| msg::upstream_needs_rewrite_rule(&upstream.name)));
        }
        let mut warnings = Vec::from_iter(
            options
                .methods
                .contains(&RadiusMethod::Chap)
                .then(msg::chap_needs_upstream),
        );
        if uses_mschap {
            let unable = state
                .directories()
                .filter(|it| it.enabled && !self.directories.can_check_mschap(it));
            warnings.extend(unable.map(|it| msg::mschap_fails_for_directory(&it.name)));
            warnings.extend(self.local_passwords(state));
        }
        warnings
    }

    /// Beside a directory, local accounts with a role exist to administer Quorate, and are not worth a warning.
    fn local_passwords(&self, state: &State) -> Option<Message> {
        let has_directory = state.directories().next().is_some();
        let sample = state.users_after(None).take(limits::NT_HASH_SAMPLE);
        let mut users = sample
            .filter(|user| user.enabled && user.origin.is_none() && user.password.is_some())
            .filter(|user| !has_directory || user.role == Role::User);
        match state.policy().keeps_nt_hashes {
            true => users
                .any(|user| self.submitter.lacks_nt_hash(user))
                .then(msg::mschap_needs_new_passwords),
            false => (!has_directory || users.next().is_some()).then(msg::mschap_fails_for_local_users),
        }
    }
}

fn certificates(state: &State, options: &RadiusOptions) -> Vec<Message> {
    let check = |id: Option<TlsProfileId>, uses: &str, needs_peers: Option<&str>| match id
        .and_then(|id| state.tls_profile(id))
        .filter(|profile| profile.enabled)
    {
        None => Some(msg::method_needs_tls_profile(uses)),
        Some(profile) if profile.peer_ca_pem.is_none() => Some(msg::method_needs_peer_cas(needs_peers?, &profile.name)),
        Some(_) => None,
    };
    let eap_tls = titles(options, |method| method == RadiusMethod::EapTls);
    let eap = titles(options, RadiusMethod::uses_tls)
        .and_then(|methods| check(options.eap_profile, &methods, eap_tls.as_deref()));
    let radsec = (options.radsec.as_ref()).and_then(|peer| check(Some(peer.profile), "RadSec", Some("RadSec")));
    eap.into_iter().chain(radsec).collect()
}

/// A response can only be compared with codes that Quorate can compute.
fn codes_alone(options: &RadiusOptions, application: &ApplicationSettings) -> Option<Message> {
    let uses_response = options
        .methods
        .iter()
        .any(|method| method.uses_mschapv2() || *method == RadiusMethod::Chap);
    let takes_otp = takes(application, CodeKind::Totp) || takes(application, CodeKind::Hotp);
    (uses_response && !takes_otp).then(msg::response_needs_otp)
}

/// Without a prompt, the reply is held until the user approves.
fn push_timeout(client: &ClientSettings, application: &ApplicationSettings) -> Option<Message> {
    let options = client.radius();
    let needs_code = |method| method != RadiusMethod::EapTls || !options.certificate_alone;
    let is_held = options
        .methods
        .iter()
        .any(|method| !method.has_prompts() && needs_code(*method));
    let timeout_ms = u64::from(client.retry_timeout_ms) * u64::from(client.retry_tries);
    (is_held && takes(application, CodeKind::Push) && timeout_ms < limits::PUSH_TIMEOUT_ADVISED_MS)
        .then(|| msg::push_needs_longer_timeout(timeout_ms / 1_000))
}

fn takes(application: &ApplicationSettings, kind: CodeKind) -> bool {
    application.factors.iter().any(|factor| factor.takes(kind))
}

/// The names of the allowed methods that pass the test, if any do.
fn titles(options: &RadiusOptions, test: fn(RadiusMethod) -> bool) -> Option<String> {
    let titles = Vec::from_iter(options.methods.iter().filter(|it| test(**it)).map(|it| it.title()));
    (!titles.is_empty()).then(|| titles.join(", "))
}
