//! `accounting start|stop CLIENT SESSION [user=NAME] [time=S] [in=BYTES] [delay=S] [from=ADDRESS]`,
//! `accounting restart CLIENT`, `accounting ack|nak|timeout CLIENT SESSION`, `accounting list`.

use quorate_core::{
    ClientId, Command, NodeId, State, UserId,
    accounting::{DisconnectResult, Interface, Nas, RadiusSession, SessionFacts},
    command::{AccountingReport, AccountingStatus, RecordAccounting},
    limits,
};

use super::{
    START_MS, World,
    words::{Words, id},
};

pub fn facts(words: &Words) -> SessionFacts {
    SessionFacts {
        nas: Nas {
            client: ClientId(id(words.word(1))),
            source: words.or("from", "192.0.2.7").parse().unwrap(),
            address: words.parsed("nas-address"),
            identifier: words.key("nas").map(|it| Vec::from(it).into()),
        },
        acct_session_id: Vec::from(words.word(2)).into(),
        user_name: words.or("name", &words.or("user", "")).into(),
        is_name_exact: words.has("user"),
        user: words.key("user").map(|name| UserId(id(name))),
        station: words.key("station").map(|it| Vec::from(it).into()),
        framed_address: words.parsed("address"),
        duration_s: words.parsed("time").unwrap_or(0),
        input_bytes: words.number("in", 0),
        output_bytes: words.number("out", 0),
        exact_name: None,
        interface: words.key("called").map(|it| Interface::of(it.as_bytes())),
    }
}

impl World {
    pub fn accounting(&mut self, words: &Words) {
        let facts = facts(words);
        let session = facts.id();
        let due_ms = self
            .state
            .radius_session(session)
            .and_then(|it| it.disconnect_due_ms())
            .unwrap_or(0);
        let tried = |result| AccountingStatus::DisconnectTried {
            session,
            due_ms,
            result,
            node: NodeId(1),
        };
        let status = match words.word(0) {
            "start" => AccountingStatus::Active(facts),
            "stop" => AccountingStatus::Stopped(facts),
            "restart" => match facts.interface {
                Some(interface) => AccountingStatus::InterfaceRestarted(facts.nas, interface),
                None => AccountingStatus::Restarted(facts.nas),
            },
            "ack" => tried(DisconnectResult::Acknowledged),
            "nak" => tried(DisconnectResult::Rejected(Some(503))),
            "timeout" => tried(DisconnectResult::Unanswered),
            _ => return self.list_radius_sessions(),
        };
        let at_ms = self.now_ms - 1_000 * words.number("delay", 0);
        // Each report is sent twice, because a duplicate must change nothing.
        let reports = vec![AccountingReport { at_ms, status }; 2];
        self.apply(&Command::RecordAccounting(RecordAccounting { reports }));
        if let Some(line) = self.state.radius_session(session).map(|session| line(session)) {
            self.say(line);
        }
    }

    /// Reads them from a snapshot, whose indexes are built again.
    fn list_radius_sessions(&mut self) {
        let state = State::from_rows(self.state.rows()).unwrap();
        assert!(state.due_disconnects(u64::MAX).eq(self.state.due_disconnects(u64::MAX)));
        state
            .radius_sessions(None, self.now_ms)
            .for_each(|session| self.say(line(session)));
    }
}

fn line(session: &RadiusSession) -> String {
    let (facts, seconds) = (&session.facts, |ms: u64| ms.saturating_sub(START_MS) / 1_000);
    let (name, since_s) = (
        String::from_utf8_lossy(&facts.acct_session_id),
        seconds(session.started_ms),
    );
    let mut line = format!(
        "{name} of {} since {since_s}s, {} bytes",
        facts.user_name, facts.input_bytes
    );
    line.extend(session.end.map(|end| format!(", ended: {end:?}")));
    line.extend(
        session
            .disconnect
            .and_then(|it| it.result)
            .map(|result| format!(", {result:?}")),
    );
    line.extend(
        session
            .disconnect_due_ms()
            .map(|due_ms| format!(", disconnect at {}s", seconds(due_ms))),
    );
    line
}

#[test]
fn a_client_at_its_limit_loses_its_own_ended_sessions_first() {
    let mut world = World::founded(quorate_core::Level::CURRENT);
    world.run_lines(&[
        "admin create-application app ; create-client vpn ; create-client wifi networks=198.51.100.0/24",
        "accounting stop wifi other",
        "accounting start vpn oldest",
        "wait 1s",
        "accounting stop vpn ended",
    ]);
    let session = |line: &str| facts(&Words::parse(line));
    for number in 1..limits::RADIUS_SESSIONS_PER_CLIENT {
        let status = AccountingStatus::Active(session(&format!("start vpn {number}")));
        let reports = vec![AccountingReport {
            at_ms: world.now_ms,
            status,
        }];
        world.apply(&Command::RecordAccounting(RecordAccounting { reports }));
    }
    let is_kept = |line| world.state.radius_session(session(line).id()).is_some();
    assert_eq!(
        ["stop wifi other", "start vpn oldest", "stop vpn ended"].map(is_kept),
        [true, true, false]
    );
}
