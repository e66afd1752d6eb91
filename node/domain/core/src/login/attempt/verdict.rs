//! The commands that propose an accept or a failure.

use crate::{
    command::{AcceptSingleFactor, Command, ConsumeCode, Evaluation, Failure, LoginFacts, Method, RecordFailure},
    login::{Conversation, Decision, Proven, Step, attempt::Attempt},
    risk::RiskAction,
    stored::records::{Browser, ClientKind, DeviceClaim},
    values::{
        ids::{LoginDigest, ProofDigest},
        level::{Level, LevelRule},
    },
};

impl Attempt {
    /// The step that proposes a failure.
    pub fn fail(self, failure: Failure) -> Step {
        let is_name_guess = failure == Failure::WrongPassword && self.account.is_none() && self.level >= Level::THIRD;
        let refused_by = self.directory.as_ref().filter(|_| is_name_guess).map(|it| it.id);
        let is_about_user =
            !matches!(failure, Failure::NetworkBlocked | Failure::PasswordDelayed) && !failure.is_of_device();
        let failure = match self.account.is_none() && is_about_user {
            true => Failure::UnknownUser,
            false => failure,
        };
        let failure = match failure {
            Failure::CertificateUnsupported if self.level < Level::FOURTH => Failure::CertificateUntrusted,
            other => other,
        };
        // Members of a previous release would not understand it. They rejected such logins without a record.
        if failure.required_level() > self.level {
            let reason = failure.reason();
            return Step::Finish(Decision::Reject { reason });
        }
        // A failure is valid even if the remembered password has changed meanwhile.
        let mut judged = Evaluation {
            recalled_ms: None,
            ..self.judged()
        };
        judged
            .login
            .take_if(|_| self.client.ldap.is_some() && !may_follow_accept(failure));
        // The plan knows only of a certificate that was accepted.
        if failure.is_of_certificate() {
            judged.facts.method = Method::Certificate;
        }
        let is_explained = matches!(failure, Failure::WrongCode | Failure::NotEnrolled);
        let clock = self.clock.filter(|_| is_explained);
        Step::propose(Command::RecordFailure(RecordFailure {
            judged,
            failure,
            clock,
            refused_by,
            wrong_code: self.code_digest.filter(|_| failure == Failure::WrongCode),
        }))
    }

    /// The step that proposes an accept, once all factors are proven.
    pub fn succeed(self, proofs: &[Proven]) -> Step {
        let (judged, codes) = (self.judged(), self.codes(proofs));
        Step::propose(match codes.is_empty() {
            false => Command::ConsumeCode(ConsumeCode {
                judged,
                codes,
                is_synced: None,
            }),
            true => Command::AcceptSingleFactor(AcceptSingleFactor { judged }),
        })
    }

    /// When the remembered password was stored, if the password was checked against that, in this packet or before.
    pub fn judged_by_memory(&self) -> Option<u64> {
        let former = self.conversation.as_ref();
        self.recalled_ms.or_else(|| former.and_then(Conversation::recalled_ms))
    }

    /// The facts and revisions that the login is evaluated against.
    pub fn judged(&self) -> Evaluation {
        let request = &self.request;
        let user = self.user();
        let absent = if user.is_none() { request.user.clone() } else { None };
        let conversation = self.conversation.as_ref();
        // The phone approves this login, as whichever request its device sends it.
        let awaited = request.login.filter(|_| conversation.is_none() && self.awaits_phone);
        let password_checked = self.is_password_checked
            || self.plan.inherits_password()
            || self.previous_proofs().iter().any(Proven::is_password);
        Evaluation {
            fingerprint: request.fingerprint,
            conversation: (conversation.is_some() || awaited.is_some()).then(|| self.conversation_id()),
            proof: match conversation {
                Some(_) => Some(request.proof),
                None => awaited.map(|LoginDigest(login)| ProofDigest(login)),
            },
            client: self.client.id,
            client_revision: self.client.revision,
            application: self.plan.application().id,
            application_revision: self.plan.application().revision,
            policy_revision: self.policy.revision,
            user: user.map(|user| (user.id, user.revision)),
            absent,
            password_revision: user.filter(|_| password_checked).map(|user| user.password_revision),
            received_ms: request.received_ms,
            retention_ms: self.client.retention_ms(),
            facts: LoginFacts {
                user_name: request.user_name[..].into(),
                source: request.source,
                calling_station_id: request.calling_station_id.clone(),
                nas_identifier: request.nas_identifier.clone(),
                node: request.node,
                method: self.method,
                attributes: request.attributes.clone(),
                location: request.location,
                rating: request.rating.clone(),
                network: self.network(),
            },
            recalled_ms: self.judged_by_memory(),
            browser: self.browser(),
            needs_renewal: self.renews_last(),
            // An approval counts once, except for the repeated binds of an LDAP client.
            login: request
                .login
                .filter(|_| conversation.is_none() && (!self.awaits_phone || self.client.ldap.is_some())),
        }
    }

    /// The browser; with its device and its single sign-on session only if the plan relies on them.
    fn browser(&self) -> Option<Browser> {
        let is_counted = |proof: &DeviceClaim| self.plan.device() == Some(proof.device);
        let reads_request = !self.plan.application().on_request.is_empty()
            || (self.plan.kind() == ClientKind::Portal && self.level.has(LevelRule::StepUpOnRequest));
        self.request.browser.map(|browser| Browser {
            device: browser.device.filter(is_counted),
            sso: browser.sso.filter(|_| self.plan.sso().is_some()),
            is_stepped_up: self.plan.risk() == Some(RiskAction::SteppedUp),
            for_device: browser.for_device.filter(|_| self.level >= Level::FOURTH),
            requested: browser.requested.filter(|_| reads_request),
        })
    }
}

/// Whether a bind can fail like this only because an earlier one has used up its second factor.
fn may_follow_accept(failure: Failure) -> bool {
    use Failure::{MalformedCode, NoToken, SendLimit, WrongCode};
    matches!(failure, WrongCode | MalformedCode | NoToken | SendLimit)
}
