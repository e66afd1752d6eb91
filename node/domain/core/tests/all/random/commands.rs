//! Random commands.

use quorate_core::{
    change::*,
    command::*,
    method::{ClockOff, Use},
    *,
};

use super::{Dice, PHONE};

impl Dice<'_> {
    pub fn command(&mut self, state: &State, now_ms: u64) -> Command {
        let (request, node) = (Fingerprint(self.digest(64)), NodeId(self.roll(4)));
        match self.roll(17) {
            15 => self.settling(state),
            16 => self.on_devices(state, now_ms),
            12 | 13 => self.sending(state, now_ms),
            0..=2 => {
                let changes = (0..self.roll(4) + 1).map(|_| self.change()).collect();
                Command::Administer(Administer {
                    request,
                    actor: self.actor(),
                    node,
                    changes,
                })
            }
            3..=5 => {
                if let Some(heard) = self.after_phone(state, now_ms) {
                    return heard;
                }
                let judged = self.judged(state, now_ms);
                let enrols = self.roll(6) == 0;
                let count = if enrols { self.roll(2) } else { 1 + self.roll(20) / 19 };
                let codes = (0..count).map(|_| self.code(state, &judged, now_ms)).collect();
                let proven = ConsumeCode {
                    judged,
                    codes,
                    is_synced: None,
                };
                match enrols {
                    false => Command::ConsumeCode(proven),
                    true => Command::EnrolToken(EnrolToken {
                        proven,
                        token: TokenId(self.roll(6)),
                        secret: self.sealed(),
                        used: Use::Counter(now_ms / 30_000),
                    }),
                }
            }
            6 | 14 => Command::AcceptSingleFactor(AcceptSingleFactor {
                judged: self.judged(state, now_ms),
            }),
            7 | 8 => {
                let all = [
                    Failure::WrongCode,
                    Failure::WrongPassword,
                    Failure::UnknownUser,
                    Failure::Locked,
                ];
                let failure = self.pick(&all);
                let clock = (self.roll(4) == 0).then(|| ClockOff {
                    token: TokenId(self.roll(6)),
                    steps: self.number() as i8,
                });
                Command::RecordFailure(RecordFailure {
                    judged: self.judged(state, now_ms),
                    failure,
                    clock,
                    refused_by: None,
                    wrong_code: None,
                })
            }
            9 => Command::SummarizeRejects(SummarizeRejects {
                request,
                node,
                client: ClientId(self.roll(3)),
                source: self.address(),
                from_ms: self.number(),
                to_ms: self.number(),
                rejects: self.number(),
                refused_place: None,
            }),
            10 => Command::IssueJoinToken(IssueJoinToken {
                request,
                actor: self.actor(),
                node,
                id: JoinTokenId(self.roll(3)),
                secret: self.sealed(),
                expires_ms: if self.roll(2) == 0 {
                    self.number()
                } else {
                    now_ms + 1_000_000
                },
            }),
            11 => match self.roll(10) {
                0 => Command::SignHead(SignHead {
                    node,
                    records: self.number(),
                    head: [self.roll(2) as u8; 32],
                    signature: audit::HeadSignature {
                        signature: vec![1; self.roll(200) as usize].into(),
                        certificate: vec![2; self.roll(200) as usize].into(),
                    },
                }),
                1 => Command::PruneAudit(PruneAudit {
                    node,
                    first_segment: self.number(),
                }),
                2 => Command::AdmitSuccessor(AdmitSuccessor {
                    damaged: NodeId(self.roll(5)),
                    by: node,
                    key_digest: [self.roll(3) as u8; 32],
                }),
                3 => Command::CompleteReplacement(CompleteReplacement {
                    successor: NodeId(self.roll(5)),
                    by: node,
                }),
                4..=6 => Command::SpendJoinToken(SpendJoinToken {
                    token: JoinTokenId(self.roll(3)),
                    by: node,
                    name: self.text(),
                    site: self.text(),
                    key_digest: [self.roll(3) as u8; 32],
                    witness: false,
                    replica: false,
                }),
                _ => Command::RemoveNode(RemoveNode {
                    request,
                    actor: self.actor(),
                    node,
                    removed: NodeId(self.roll(5)),
                }),
            },
            other => unreachable!("{other}"),
        }
    }

    /// By the user: during a login, or outside of one.
    fn password_change(&mut self, state: &State, now_ms: u64) -> Command {
        let (request, judged) = (Fingerprint(self.digest(40)), self.judged(state, now_ms));
        let user = judged.user.map_or(UserId(0), |(user, _)| user);
        let password_revision = judged.password_revision.unwrap_or_default();
        if self.roll(6) == 0 {
            return Command::RehashPassword(RehashPassword {
                user,
                password_revision,
                verifier: self.sealed(),
            });
        }
        if self.roll(4) == 0 {
            let directory = DirectoryId(self.roll(5));
            return Command::RememberPassword(RememberPassword {
                user,
                password_revision,
                directory,
                directory_revision: state.directory(directory).map_or(Revision(0), |found| found.revision),
                verifier: self.sealed(),
            });
        }
        if self.roll(2) == 0 {
            let what = match self.roll(4) {
                0 => Renewed::Ordered(request),
                1 => Renewed::Concluded(self.pick(&[AskStage::Ordered, AskStage::Done, AskStage::Refused])),
                2 => Renewed::Concluded(AskStage::Unknown),
                _ => Renewed::Here(self.sealed()),
            };
            return Command::RenewPassword(RenewPassword { request, judged, what });
        }
        Command::ChangeOwnPassword(ChangeOwnPassword {
            request,
            user,
            password_revision,
            source: self.address(),
            node: NodeId(self.roll(3)),
            what: match self.roll(4) {
                0 => OwnPassword::Wrong,
                1 => OwnPassword::InDirectory(AskStage::Ordered),
                2 => OwnPassword::InDirectory(self.pick(&[AskStage::Done, AskStage::Refused, AskStage::Unknown])),
                _ => OwnPassword::Here(self.sealed()),
            },
        })
    }

    /// Mostly for an existing token, and on behalf of someone who may do it.
    fn sending(&mut self, state: &State, now_ms: u64) -> Command {
        let (request, node) = (Fingerprint(self.digest(40)), NodeId(self.roll(3)));
        if self.roll(5) == 0 {
            if node == NodeId(2) {
                return Command::HoldTurn(HoldTurn {
                    gateway: GatewayId(u64::from(request.0[0]) % 2),
                    turn: self.roll(3),
                    node,
                    lasts_ms: self.number().saturating_mul(5_000),
                });
            }
            if request.0[0].is_multiple_of(4) {
                return Command::CountMessage(quorate_core::command::CountMessage {
                    gateway: GatewayId(node.0),
                });
            }
            return Command::ReportMessage(ReportMessage {
                request,
                code: state.dispatch(request).map_or(CodeId(0), |dispatch| dispatch.code),
                node,
                report: self.pick(&[Report::Sent { gateway: None }, Report::Failed, Report::Unknown]),
                attempts: self.number() as u8,
            });
        }
        if self.roll(6) == 0 {
            return self.password_change(state, now_ms);
        }
        let token = match self.roll(12) {
            0 => TokenId(self.roll(6)),
            1..=5 => PHONE,
            _ => TokenId(4),
        };
        if token == PHONE && self.roll(2) == 0 {
            return self.word_of_phone(state, node);
        }
        let revision = state.token(token).map_or(Revision(0), |token| token.revision);
        let asker = match self.roll(3) {
            _ if token == PHONE => {
                let client = ClientId(self.roll(3));
                CodeRequester::Login {
                    judged: self.judged_of(state, now_ms, client, Some(UserId(2))),
                    conversation: ConversationId(self.digest(100)),
                }
            }
            0 => CodeRequester::Administrator(self.actor()),
            _ => CodeRequester::Login {
                judged: self.judged(state, now_ms),
                conversation: ConversationId(self.digest(100)),
            },
        };
        Command::QueueCode(QueueCode {
            request,
            asker,
            token,
            token_revision: Revision(if self.roll(16) == 0 { self.number() } else { revision.0 }),
            code: CodeId(u64::from_be_bytes(std::array::from_fn(|_| self.roll(256) as u8))),
            verifier: Sealed::from(vec![1; self.roll(16) as usize]),
            prefix: self.maybe(|dice| dice.digest(2)),
            chosen: self.roll(2) == 0,
            other_phones: None,
            node,
        })
    }

    /// What a node proposes that has waited for the phone, whatever the phone answered.
    fn after_phone(&mut self, state: &State, now_ms: u64) -> Option<Command> {
        let asked = state.sent_code(PHONE).filter(|_| self.roll(2) == 0)?;
        let client = asked.question.as_ref()?.client;
        let mut judged = self.judged_of(state, now_ms, client, Some(UserId(2)));
        if self.roll(4) > 0 {
            judged.conversation = asked.conversation;
            judged.proof = asked.conversation.map(|_| ProofDigest(self.digest(3)));
        }
        let code = CodeProof {
            token: PHONE,
            revision: state.token(PHONE)?.revision,
            used: Use::Pending(asked.id),
        };
        let codes = [code].into();
        Some(Command::ConsumeCode(ConsumeCode {
            judged,
            codes,
            is_synced: None,
        }))
    }

    /// Mostly answers the question that the phone was asked.
    fn word_of_phone(&mut self, state: &State, node: NodeId) -> Command {
        let asked = state.sent_code(PHONE).map_or(CodeId(0), |sent| sent.id);
        let revision = state.token(PHONE).map_or(Revision(0), |token| token.revision);
        let answers = [PhoneAnswer::Approved, PhoneAnswer::Denied, PhoneAnswer::WrongNumber];
        Command::AnswerQuestion(AnswerQuestion {
            token: PHONE,
            token_revision: Revision(if self.roll(16) > 0 { revision.0 } else { self.number() }),
            code: CodeId(if self.roll(16) > 0 { asked.0 } else { self.number() }),
            answer: answers[(self.roll(6) / 4 + self.roll(8) / 7) as usize],
            node,
        })
    }
}
