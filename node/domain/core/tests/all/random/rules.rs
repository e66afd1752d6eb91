//! Random rules, groups, and networks of clients.

use quorate_core::{
    change::*,
    command::*,
    plan::{LoginContext, plan},
    *,
};

use super::Dice;

/// The initial networks and groups of a client: one client trusts and blocks a network, one requires a group.
pub(super) fn entrance_of(client: u64) -> Entrance {
    let network = |text: &str| text.parse().unwrap();
    match client {
        0 => Entrance {
            blocked: vec![network("198.51.100.0/24")].into(),
            trusted: vec![Trusted {
                network: network("10.0.0.0/8"),
                waives: FactorKind::Code,
            }]
            .into(),
            ..Entrance::default()
        },
        2 => Entrance {
            required_groups: vec!["staff".into()].into(),
            ..Entrance::default()
        },
        _ => Entrance::default(),
    }
}

/// The initial rules, and a user in a group.
pub(super) fn objects() -> Vec<Change> {
    let rule = |id: u64, port: &str, then| {
        let test = AttributeTest {
            kind: AttributeKind::NasPortType,
            value: port.into(),
        };
        RuleId(id).create(RuleSettings {
            name: format!("rule {id}").into(),
            position: id as u32,
            when: When {
                attributes: vec![test].into(),
                ..When::default()
            },
            then,
        })
    };
    vec![
        rule(0, "1", RuleAction::Application(ApplicationId(1))),
        rule(1, "2", RuleAction::Refuse),
        Change::SetLocal(SetLocal {
            user: UserId(1),
            expected: None,
            local: Local {
                groups: vec!["STAFF".into()].into(),
                ..Local::default()
            },
        }),
    ]
}

impl Dice<'_> {
    fn groups(&mut self) -> Box<[Group]> {
        let mut groups: Vec<Group> = (0..self.roll(3))
            .map(|_| self.pick(&["admins", "staff", "VPN", ""]).into())
            .collect();
        groups.sort();
        groups.into()
    }

    fn some_networks(&mut self) -> Box<[Cidr]> {
        match self.roll(2) {
            0 => Box::default(),
            _ => self.networks(),
        }
    }

    pub(super) fn entrance(&mut self) -> Entrance {
        let waives = self.pick(&[FactorKind::Password, FactorKind::Code]);
        let trusted = self.some_networks().into_iter();
        Entrance {
            required_groups: self.groups(),
            blocked: self.some_networks(),
            trusted: trusted.map(|network| Trusted { network, waives }).collect(),
            ..Entrance::default()
        }
    }

    /// None, half a minute after the start of a run, or practically never.
    pub(super) fn soon(&mut self) -> Option<u64> {
        self.maybe(|dice| dice.pick(&[crate::script::START_MS + 30_000, u64::MAX]))
    }

    pub(super) fn rule_change(&mut self, user: UserId, expected: Option<Revision>) -> Change {
        let rule = RuleId(self.roll(3));
        match self.roll(10) {
            0 => rule.disable(expected),
            1 => rule.enable(expected),
            2 => rule.delete(expected),
            3 => rule.configure(expected, self.rule()),
            4 | 5 => Change::SetLocal(SetLocal {
                user,
                expected,
                local: Local {
                    groups: self.groups(),
                    enrol_by_ms: self.soon(),
                    enrol_by_extends: false,
                    manager: None,
                    attributes: None,
                    language: self.pick(&["", "de", "DE"]).into(),
                },
            }),
            6 | 7 => rule.create(self.rule()),
            _ => self.reply_rule_change(user, expected),
        }
    }

    fn reply_rule_change(&mut self, user: UserId, expected: Option<Revision>) -> Change {
        let id = ReplyRuleId(self.roll(3));
        match self.roll(6) {
            0 => id.disable(expected),
            1 => id.enable(expected),
            2 => id.delete(expected),
            3 => id.configure(expected, self.reply_rule(user)),
            _ => id.create(self.reply_rule(user)),
        }
    }

    fn reply_rule(&mut self, user: UserId) -> ReplyRuleSettings {
        ReplyRuleSettings {
            name: self.text(),
            position: self.number() as u32,
            when: ReplyWhen {
                groups: self.groups(),
                user: self.maybe(|_| user),
                ..ReplyWhen::default()
            },
            attributes: vec![
                ReplyAttribute {
                    name: "Class".into(),
                    value: self.text(),
                    ..ReplyAttribute::default()
                };
                self.roll(3) as usize
            ]
            .into(),
            messages: ReplyTexts::default(),
            last: self.roll(2) == 0,
        }
    }

    fn rule(&mut self) -> RuleSettings {
        let attributes = match self.roll(4) {
            0 => vec![AttributeTest {
                kind: AttributeKind::NasPortType,
                value: self.pick(&["1", "2", "*", ""]).into(),
            }],
            _ => Vec::new(),
        };
        RuleSettings {
            name: self.text(),
            position: self.number() as u32,
            when: When {
                client: self.maybe(|dice| ClientId(dice.roll(3))),
                groups: self.groups(),
                user: self.maybe(|dice| dice.pick(&["*", "user ?", "*2", "x@*"]).into()),
                networks: self.some_networks(),
                attributes: attributes.into(),
                places: Box::default(),
                client_labels: Default::default(),
            },
            then: match self.roll(4) {
                0 => RuleAction::Refuse,
                _ => RuleAction::Application(ApplicationId(self.roll(2))),
            },
        }
    }
}

/// The application that an honest node would choose.
pub fn planned(state: &State, client: &Client, user: Option<&User>, facts: &LoginFacts, now_ms: u64) -> ApplicationId {
    let question = LoginContext::of_facts(client, user, user.map(|user| &user.name), facts, now_ms);
    plan(state, &question).map_or(client.application, |plan| plan.application().id)
}
