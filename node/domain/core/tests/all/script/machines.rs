//! Machines in scripts: `machine enrol NAME token=TOKEN`, `machine check-in NAME [logons=FIRST-LAST]`, and
//! `machine offline REQUEST`, which shows whether that login has earned a grant that still holds. `machine keep
//! REQUEST` stores that grant as a machine does, and `machine kept CLIENT` shows whether it holds.

use quorate_core::{
    Change, ClientId, Command, Fingerprint, UserId,
    audit::{AuditRecord, Entry, ReportKind, ReportedLogon},
    change::{CreateMachineToken, DeleteMachine, RevokeMachine, RevokeMachineToken},
    command::{CheckInMachine, EnrolMachine, MachineContact},
    machine::{Machine, MachineId, MachineOptions, MachineToken, MachineTokenId, OfflineGrant},
};

use super::{
    START_MS, World,
    words::{Words, fingerprint, id},
};

impl World {
    pub fn machine(&mut self, words: &Words) {
        let login = fingerprint(words.word(1));
        match words.word(0) {
            "keep" => return self.offline = self.state.offline_grant(login),
            "kept" => return self.say_if_granted(ClientId(id(words.word(1))), self.offline.clone()),
            "offline" => return self.say_if_granted(self.client_of(login), self.state.offline_grant(login)),
            _ => {}
        }
        self.apply_and_say(&command(words));
        if let Some(it) = self.state.machine(MachineId(id(words.word(1)))).cloned() {
            let age_s = (self.now_ms - it.last_contact_ms) / 1_000;
            let (name, revoked, enforced, number) = (&it.name, it.revoked, it.enforced, it.acknowledged);
            self.say(format_args!(
                "{name} revoked={revoked} enforced={enforced} acknowledged={number}, seen {age_s} s ago"
            ));
        }
    }

    fn say_if_granted(&mut self, client: ClientId, grant: Option<OfflineGrant>) {
        let machine = Machine {
            client,
            ..Machine::default()
        };
        let admission = grant.and_then(|grant| self.state.admit_offline(&machine, &grant, self.now_ms));
        self.say(admission.map_or("no grant", |_| "granted"));
    }

    fn client_of(&self, login: Fingerprint) -> ClientId {
        let mut records = self.state.audit().open_records();
        let client = records.find_map(|(_, bytes)| match AuditRecord::from_bytes(bytes).unwrap().entry {
            Entry::Login(entry) if entry.fingerprint == login => Some(entry.client),
            _ => None,
        });
        client.unwrap_or_default()
    }
}

pub fn command(words: &Words) -> Command {
    let contact = MachineContact {
        machine: MachineId(id(words.word(1))),
        version: "1.0".into(),
        source: [192, 0, 2, 1].into(),
        node: words.node(),
    };
    if words.word(0) == "enrol" {
        return Command::EnrolMachine(EnrolMachine {
            contact,
            token: MachineTokenId(id(&words.or("token", ""))),
            name: words.or("name", words.word(1)).into(),
            verifier: [words.number("secret", 1) as u8; 32],
        });
    }
    let (first, last) = words.key("logons").unwrap_or("1-0").split_once('-').unwrap();
    let logons = (first.parse().unwrap()..=last.parse().unwrap()).map(|number| ReportedLogon {
        number,
        time_ms: START_MS,
        user_name: "alice".into(),
        user: Some(UserId(id("alice"))),
        how: [ReportKind::Unprotected, ReportKind::Offline, ReportKind::Emergency][number as usize % 3],
        kind: "unlock".into(),
    });
    Command::CheckInMachine(CheckInMachine {
        contact,
        enforced: words.has("enforced"),
        logons: logons.collect(),
    })
}

/// `admin machine NAME do=create-token|revoke-token|revoke|delete`. A token lasts for an hour.
pub fn change(name: &str, words: &Words, now_ms: u64) -> Change {
    let (machine, token) = (MachineId(id(name)), MachineTokenId(id(name)));
    match words.key("do").unwrap() {
        "create-token" => Change::CreateMachineToken(CreateMachineToken {
            token: MachineToken {
                id: token,
                client: ClientId(id(&words.or("client", "laptops"))),
                verifier: [7; 32],
                expires_ms: now_ms + 3_600_000,
                uses_left: words.parsed("uses").unwrap_or(1),
                issued_ms: None,
            },
        }),
        "revoke-token" => Change::RevokeMachineToken(RevokeMachineToken { token }),
        "revoke" => Change::RevokeMachine(RevokeMachine { machine }),
        "delete" => Change::DeleteMachine(DeleteMachine { machine }),
        other => panic!("unknown change {other}"),
    }
}

/// `machines=DAYS` makes a machine client, with ten offline logons for each day. `without-code=yes` allows waivers.
pub fn options(words: &Words) -> Option<MachineOptions> {
    words.parsed("machines").map(|offline_days| MachineOptions {
        offline_days,
        offline_logons: offline_days * 10,
        allows_without_code: words.has("without-code"),
    })
}
