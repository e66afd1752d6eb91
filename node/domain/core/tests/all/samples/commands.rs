//! A sample of every command.

use quorate_core::{
    command::*,
    isolation::{RenewIsolation, Terms},
    method::Use,
    *,
};

use super::judged;
use crate::script::{machines, words::Words};

pub fn commands() -> Vec<Command> {
    let (request, node) = (Fingerprint([5; 16]), NodeId(2));
    vec![
        Command::Genesis(Genesis {
            cluster_id: [1; 16],
            ca_cert: vec![2; 3].into(),
            ca_key: Sealed::from(vec![3; 4]),
            node: NodeId(1),
            node_name: "one".into(),
            site: "north".into(),
            key_digest: [4; 32],
        }),
        Command::ConsumeCode(ConsumeCode {
            is_synced: None,
            judged: judged(),
            codes: [
                code(Use::Counter(58_667_040)),
                code(Use::Slot(9)),
                code(Use::Once),
                code(Use::Pending(CodeId(8))),
            ]
            .into(),
        }),
        Command::AcceptSingleFactor(AcceptSingleFactor { judged: judged() }),
        Command::RecordFailure(RecordFailure {
            judged: unknown(),
            failure: Failure::UnknownUser,
            clock: None,
            refused_by: None,
            wrong_code: None,
        }),
        Command::RecordRelayedLogin(quorate_core::command::RecordRelayedLogin {
            request,
            entry: quorate_core::audit::RelayedEntry {
                kind: quorate_core::audit::RelayedKind::Proxied(quorate_core::UpstreamId(2)),
                verdict: quorate_core::Verdict::Accept,
                node,
                client: ClientId(3),
                source: "192.0.2.9".parse().unwrap(),
                name: "guest@home.example".into(),
                user: Some(UserId(4)),
                station: Some("02-00-00-00-00-01".into()),
                logins: Some(5),
            },
        }),
        Command::SummarizeRejects(SummarizeRejects {
            request,
            node,
            client: ClientId(3),
            source: "192.0.2.9".parse().unwrap(),
            from_ms: 10,
            to_ms: 20,
            rejects: 30,
            refused_place: None,
        }),
        Command::Administer(Administer {
            request,
            actor: actor(),
            node,
            changes: Vec::new(),
        }),
        Command::DeleteJoinToken(DeleteJoinToken {
            request,
            actor: actor(),
            node,
            token: JoinTokenId(6),
        }),
        Command::IssueJoinToken(IssueJoinToken {
            request,
            actor: actor(),
            node,
            id: JoinTokenId(6),
            secret: Sealed::from(vec![7; 5]),
            expires_ms: 1_760_011_200_000,
        }),
        Command::SpendJoinToken(SpendJoinToken {
            token: JoinTokenId(6),
            by: node,
            name: "two".into(),
            site: "south".into(),
            key_digest: [8; 32],
            witness: false,
            replica: false,
        }),
        Command::RemoveNode(RemoveNode {
            request,
            actor: actor(),
            node,
            removed: NodeId(3),
        }),
        Command::AdmitSuccessor(AdmitSuccessor {
            damaged: NodeId(2),
            by: node,
            key_digest: [12; 32],
        }),
        Command::WithNotices(quorate_core::command::WithNotices {
            command: Box::new(Command::OpenConsole),
            notices: vec![quorate_core::command::Notice {
                id: quorate_core::CodeId(5),
                content: vec![6; 4].into(),
            }],
        }),
        Command::SettleNotice(quorate_core::command::SettleNotice {
            id: quorate_core::CodeId(5),
        }),
        Command::StoreSerials(quorate_core::command::StoreSerials {
            block: crate::script::upstreams::block(1),
        }),
        Command::NoteCrlDownload(quorate_core::command::NoteCrlDownload {
            profile: quorate_core::TlsProfileId(9),
            url: "http://pki.test/a.crl".into(),
            lists: vec![crate::script::upstreams::list(1)],
            problem: Some(quorate_message::Message::verbatim("timed out")),
        }),
        Command::RenewIsolation(RenewIsolation {
            node,
            terms: Terms {
                heard: Revision(7),
                lasts_ms: 3_600_000,
                accepts_totp: true,
            },
        }),
        Command::RecordIsolation(super::isolation::record()),
        Command::NoteDeadline(quorate_core::command::NoteDeadline {
            user: quorate_core::UserId(9),
            node: quorate_core::NodeId(1),
            step: quorate_core::command::DeadlineStep::Warning(1_760_011_200_000),
        }),
        Command::NoteAddress(NoteAddress {
            node: NodeId(3),
            address: "mfa-3:7443".into(),
            by: node,
        }),
        Command::ReplaceDeadNode(ReplaceDeadNode {
            dead: NodeId(3),
            spare: NodeId(4),
            by: node,
        }),
        Command::AdministerAuthority(AdministerAuthority {
            request,
            actor: actor(),
            node,
            known: 1,
            step: AuthorityStep::Prepare(
                NextAuthority {
                    certificate: vec![2; 3].into(),
                    key_at: 2,
                },
                Sealed::from(vec![3; 4]),
            ),
        }),
        Command::CompleteReplacement(CompleteReplacement {
            successor: NodeId(4),
            by: node,
        }),
        Command::SignHead(SignHead {
            node,
            records: 8_192,
            head: [9; 32],
            signature: audit::HeadSignature {
                signature: vec![10; 3].into(),
                certificate: vec![11; 4].into(),
            },
        }),
        Command::PruneAudit(PruneAudit { node, first_segment: 7 }),
        Command::QueueCode(QueueCode {
            request,
            asker: CodeRequester::Login {
                judged: judged(),
                conversation: ConversationId([2; 16]),
            },
            token: TokenId(12),
            token_revision: Revision(13),
            code: CodeId(14),
            verifier: Sealed::from(vec![15; 6]),
            prefix: Some([16; 16]),
            chosen: true,
            other_phones: None,
            node,
        }),
        Command::ReportMessage(ReportMessage {
            request,
            code: CodeId(14),
            node,
            report: Report::Sent {
                gateway: Some(GatewayId(17)),
            },
            attempts: 2,
        }),
        Command::AdvanceApproval(AdvanceApproval {
            user: UserId(11),
            client: ClientId(12),
            login: CodeId(13),
            node,
            step: ApprovalStep::Answer {
                approver: UserId(14),
                approves: true,
                phone: Some((TokenId(15), Revision(16))),
                source: [192, 0, 2, 1].into(),
            },
        }),
        Command::ConcludeApproval(ConcludeApproval {
            judged: judged(),
            gives_up: true,
        }),
        Command::AnswerQuestion(AnswerQuestion {
            token: TokenId(12),
            token_revision: Revision(13),
            code: CodeId(14),
            answer: PhoneAnswer::WrongNumber,
            node,
        }),
        Command::SetWakeUp(SetWakeUp {
            token: TokenId(12),
            former: Sealed::from(vec![21; 6]),
            secret: Sealed::from(vec![22; 6]),
        }),
        Command::EnrolPhone(EnrolPhone {
            request,
            token: TokenId(12),
            token_revision: Revision(13),
            key: Sealed::from(vec![21; 6]),
            node,
        }),
        Command::RenewPassword(RenewPassword {
            request,
            judged: judged(),
            what: Renewed::Here(Sealed::from(vec![18; 6])),
        }),
        Command::EnrolToken(EnrolToken {
            proven: ConsumeCode {
                is_synced: None,
                judged: judged(),
                codes: Default::default(),
            },
            token: TokenId(12),
            secret: Sealed::from(vec![20; 6]),
            used: Use::Counter(58_666_666),
        }),
        Command::ChangeOwnPassword(ChangeOwnPassword {
            request,
            user: UserId(9),
            password_revision: Revision(11),
            source: "2001:db8::1".parse().unwrap(),
            node,
            what: OwnPassword::Here(Sealed::from(vec![19; 6])),
        }),
        Command::RememberPassword(RememberPassword {
            user: UserId(9),
            password_revision: Revision(11),
            directory: DirectoryId(6),
            directory_revision: Revision(12),
            verifier: Sealed::from(vec![20; 6]),
        }),
        Command::NotePasswordChange(NotePasswordChange {
            user: UserId(9),
            password: Some(RecentPassword {
                verifier: Sealed::from(vec![21; 6]),
                set_ms: 1_760_000_000_000,
            }),
            voids_proofs: true,
            set_ms: None,
        }),
        Command::KeepKey(KeepKey {
            node: NodeId(1),
            key: 2,
            step: KeyStep::Reseal(
                [Resealed {
                    place: SealedPlace::Token(TokenId(3)),
                    former: [4; 16],
                    sealed: Sealed::from(vec![5; 4]),
                }]
                .into(),
            ),
        }),
        Command::RehashPassword(RehashPassword {
            user: UserId(9),
            password_revision: Revision(11),
            verifier: Sealed::from(vec![21; 6]),
        }),
        Command::ApplyConfiguration(ApplyConfiguration {
            staged: Administer {
                request,
                actor: actor(),
                node,
                changes: vec![RuleId(7).disable(None)],
            },
            version: request,
            confirmation: Some((PendingId(20), 600_000)),
        }),
        Command::TryChange(TryChange {
            request,
            actor: actor(),
            node,
            change: RuleId(7).disable(None),
            pending: PendingId(20),
            within_ms: 600_000,
        }),
        Command::ConfirmChange(ConfirmChange {
            request,
            actor: actor(),
            node,
            pending: PendingId(20),
        }),
        Command::TakeBack(TakeBack {
            request,
            actor: actor(),
            node,
            pending: PendingId(20),
        }),
        Command::TakeBackOverdue(TakeBackOverdue {
            node,
            pending: PendingId(20),
        }),
        Command::ChangeOwn(ChangeOwn {
            request,
            actor: actor(),
            node,
            change: OwnAction::AddPasskey(NewPasskey {
                token: TokenId(26),
                ceremony: Fingerprint([27; 16]),
                expires_ms: 1_760_011_500_000,
                name: "laptop".into(),
                secret: vec![28; 4].into(),
                counter: 29,
                relying_party: None,
                facts: None,
            }),
        }),
        Command::Maintain(Maintain {
            actor: Actor::Root { uid: 0 },
            node,
            step: Maintenance::TakeTurn(3),
        }),
        Command::BackUp(BackUp {
            actor: Some(Actor::Root { uid: 1_000 }),
            node,
        }),
        Command::RaiseLevel(RaiseLevel {
            actor: Some(Actor::Root { uid: 1_000 }),
            node,
            to: Level::SECOND,
        }),
        Command::TurnBackTime(TurnBackTime {
            node,
            from_ms: 1_760_014_800_000,
            leap: Some(ClockJump {
                before_ms: 1_760_011_200_000,
                after_ms: 1_760_014_800_000,
            }),
        }),
        Command::NoteRunningTime(quorate_core::command::NoteRunningTime { running_ms: 600_000 }),
        Command::OpenConsole,
        Command::ResetPassword(ResetPassword {
            reset: ResetId(3),
            request: 4,
            name: "alice".into(),
            source: [192, 0, 2, 9].into(),
            node: NodeId(2),
            step: ResetStep::Enter(ProofDigest([5; 16])),
        }),
        Command::IssueSignInLink(IssueSignInLink {
            digest: request,
            actor: Actor::Root { uid: 0 },
            node,
            user: UserId(9),
        }),
        Command::BeginSession(BeginSession {
            user: UserId(9),
            session: SessionId(26),
            goes_on: true,
            offer: request,
            source: [192, 0, 2, 9].into(),
            browser: "Firefox".into(),
            node,
            sso: None,
        }),
        Command::EndSession(EndSession {
            actor: Actor::Session {
                user: UserId(9),
                session: SessionId(26),
                source: [192, 0, 2, 9].into(),
            },
            node,
            session: SessionId(27),
        }),
        Command::SpendTicket(SpendTicket {
            ticket: Fingerprint([7; 16]),
            request: 29,
            expires_ms: 1_760_011_200_000,
        }),
        Command::SpendForm(SpendForm {
            user: UserId(9),
            session: SessionId(26),
            form: SpentForm {
                shown_ms: 1_760_011_200_000,
                id: 28,
                request: 29,
            },
        }),
        Command::CountMessage(quorate_core::command::CountMessage { gateway: GatewayId(17) }),
        Command::HoldTurn(HoldTurn {
            gateway: GatewayId(17),
            turn: 25,
            node,
            lasts_ms: 25_000,
        }),
        Command::FoldGroups(FoldGroups {
            groups: [
                "staff".into(),
                Group::new(
                    "Corp\\É",
                    GroupKeys {
                        entry: Some(Fingerprint([1; 16])),
                        folded: Some("corp\\é".into()),
                        directory: Some(DirectoryId(2)),
                        id: None,
                        restricting_id: None,
                    },
                ),
            ]
            .into(),
        }),
        super::accounting::command(),
        machines::command(&Words::parse("enrol pc token=first")),
        machines::command(&Words::parse("check-in pc enforced=yes logons=1-3")),
        crate::script::references::sample(),
        Command::NoteSync(NoteSync {
            directory: DirectoryId(2),
            started_ms: 25_000,
            group_changes: None,
        }),
        Command::CompleteEap(quorate_core::command::CompleteEap {
            verdict: request,
            tls: Some(quorate_core::SealedTlsSession {
                id: Fingerprint([1; 16]),
                secret: vec![2; 4].into(),
            }),
        }),
        Command::TrustDevice(TrustDevice {
            request,
            login: Fingerprint([1; 16]),
            device: DeviceId(23),
            digest: DeviceDigest([24; 32]),
            name: "Firefox on Linux".into(),
            former: Some(DeviceClaim {
                device: DeviceId(21),
                digest: DeviceDigest([22; 32]),
            }),
            node,
        }),
        super::federation::grant(GrantStep::Revoke(SessionId(25))),
        super::federation::federate(FederationStep::ReportLogout {
            user: UserId(26),
            session: SessionId(27),
            failure: None,
        }),
    ]
}

fn code(used: Use) -> CodeProof {
    CodeProof {
        token: TokenId(u64::MAX),
        revision: Revision(13),
        used,
    }
}

fn unknown() -> Evaluation {
    let facts = LoginFacts {
        calling_station_id: None,
        nas_identifier: None,
        method: Method::OneStep,
        attributes: Box::default(),
        ..judged().facts
    };
    let absent = Some(UserName::new("example.org", "alice"));
    Evaluation {
        recalled_ms: None,
        browser: None,
        conversation: None,
        proof: None,
        user: None,
        absent,
        password_revision: None,
        facts,
        ..judged()
    }
}

fn actor() -> Actor {
    Actor::ApiToken {
        id: ApiTokenId(1),
        revision: Revision(2),
        source: "2001:db8::1".parse().unwrap(),
    }
}
