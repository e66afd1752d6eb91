//! A batch with every kind of accounting report.

use quorate_core::{
    Command, NodeId,
    accounting::{DisconnectResult, RadiusSessionId},
    command::{AccountingReport, AccountingStatus, RecordAccounting},
};

use crate::script::{accounting::facts, words::Words};

pub fn command() -> Command {
    let full = "start vpn one user=alice nas=gate nas-address=192.0.2.8 station=far address=10.0.0.1 time=1 in=2 out=3";
    let [full, bare] = [full, "stop vpn two"].map(|line| facts(&Words::parse(line)));
    let results = [
        DisconnectResult::Acknowledged,
        DisconnectResult::Rejected(Some(503)),
        DisconnectResult::Unanswered,
        DisconnectResult::NotSent,
    ];
    let tried = results.map(|result| AccountingStatus::DisconnectTried {
        session: RadiusSessionId(4),
        due_ms: 5,
        result,
        node: NodeId(1),
    });
    let reported = [
        AccountingStatus::Restarted(bare.nas.clone()),
        AccountingStatus::Active(full),
        AccountingStatus::Stopped(bare),
    ];
    let reports = reported
        .into_iter()
        .chain(tried)
        .map(|status| AccountingReport { at_ms: 6, status })
        .collect();
    Command::RecordAccounting(RecordAccounting { reports })
}
