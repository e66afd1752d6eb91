//! Random logins and their codes.

use quorate_core::{command::*, method::Use, *};

use super::{Dice, PHONE, planned};

impl Dice<'_> {
    /// Mostly judged by what exists, as an honest node would; otherwise by anything.
    pub(super) fn judged(&mut self, state: &State, now_ms: u64) -> Evaluation {
        let client = ClientId(self.roll(3));
        let user = self.maybe(|dice| UserId(dice.roll(4)));
        self.judged_of(state, now_ms, client, user)
    }

    pub(super) fn judged_of(
        &mut self,
        state: &State,
        now_ms: u64,
        client: ClientId,
        user: Option<UserId>,
    ) -> Evaluation {
        let client_now = state.client(client).cloned();
        let facts = self.facts();
        let user_now = user.and_then(|user| state.user(user)).cloned();
        let honest = self.roll(8) > 0;
        let application = match (honest, &client_now) {
            (true, Some(client)) => planned(state, client, user_now.as_deref(), &facts, now_ms),
            _ => ApplicationId(self.roll(2)),
        };
        let revision = |found: Option<Revision>, dice: &mut Self| match (honest, found) {
            (true, Some(revision)) => revision,
            _ => Revision(dice.number()),
        };
        let conversation = self.maybe(|dice| ConversationId(dice.digest(100)));
        let mut judged = Evaluation {
            browser: None,
            login: None,
            needs_renewal: false,
            recalled_ms: (self.roll(16) == 0).then(|| self.number()),
            fingerprint: Fingerprint(self.digest(200)),
            conversation,
            proof: conversation.map(|_| ProofDigest(self.digest(3))),
            client,
            client_revision: revision(client_now.map(|client| client.revision), self),
            application,
            application_revision: revision(state.application(application).map(|found| found.revision), self),
            policy_revision: revision(Some(state.policy().revision), self),
            user: user.map(|user| (user, revision(user_now.as_ref().map(|found| found.revision), self))),
            absent: (!honest).then(|| UserName::new("", &self.text())),
            password_revision: user_now.map(|found| found.password_revision),
            received_ms: if honest { now_ms } else { self.number() },
            retention_ms: self.number(),
            facts,
        };
        judged.browser = self.maybe(|dice| dice.browser(state, &judged, honest, now_ms));
        judged
    }

    pub(super) fn facts(&mut self) -> LoginFacts {
        let addresses = ["10.1.2.3", "10.9.9.9", "aa-bb", "198.51.100.9"];
        let port = self.maybe(|dice| Attribute {
            kind: AttributeKind::NasPortType,
            value: u32::to_be_bytes(dice.roll(8) as u32)[..].into(),
        });
        LoginFacts {
            user_name: std::iter::repeat_n(b'a', self.roll(256) as usize).collect(),
            source: self.address(),
            calling_station_id: self.maybe(|dice| dice.pick(&addresses).as_bytes().into()),
            nas_identifier: None,
            node: NodeId(self.roll(4)),
            method: Method::TwoStep,
            attributes: port.into_iter().collect(),
            location: None,
            rating: None,
            network: None,
        }
    }

    /// Mostly a code of one of the user's tokens, and mostly one that could be right.
    pub(super) fn code(&mut self, state: &State, judged: &Evaluation, now_ms: u64) -> CodeProof {
        let own = judged.user.and_then(|(user, _)| state.tokens_of(user).next());
        let token = match self.roll(4) {
            0 => state.token(TokenId(self.roll(5))),
            1 if state.sent_code(TokenId(4)).is_some() => state.token(TokenId(4)),
            2 if state.sent_code(PHONE).is_some() => state.token(PHONE),
            _ => own,
        };
        let sent = token.and_then(|token| state.sent_code(token.id));
        let used = match token.map(|token| token.used) {
            _ if self.roll(8) == 0 => self.used(0),
            Some(Used::Times { .. }) if sent.is_some() => Use::Pending(sent.unwrap().id),
            Some(Used::Time { .. }) => Use::Counter((otp::timestep(now_ms, 30) + self.roll(4)).saturating_sub(1)),
            Some(Used::Counter { last }) => Use::Counter(last.unwrap_or(0).saturating_add(self.roll(4))),
            Some(Used::Slots { .. }) => Use::Slot(self.roll(11) as u8),
            Some(Used::Times { .. }) | None => Use::Once,
        };
        let (id, revision) = token.map_or((TokenId(0), Revision(0)), |token| (token.id, token.revision));
        let revision = match self.roll(16) {
            0 => Revision(self.number()),
            _ => revision,
        };
        CodeProof {
            token: id,
            revision,
            used,
        }
    }

    pub(super) fn used(&mut self, base: u64) -> Use {
        match self.roll(4) {
            3 => Use::Pending(CodeId(self.number())),
            0 => Use::Counter(base + self.number()),
            1 => Use::Slot(self.number() as u8),
            _ => Use::Once,
        }
    }
}
