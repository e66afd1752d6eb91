//! The outside servers that fail or are slow at any node.

use std::collections::BTreeMap;

use quorate_api::FailingServer;

use super::View;

/// One such server.
pub struct ImpairedServer<'a> {
    /// As the responding node sees it, or else another node.
    pub server: &'a FailingServer,
    pub stops_logins_here: bool,
    /// `directory staff (dc1:636) at n1, n2: …`
    pub text: String,
}

impl View {
    /// Each server once, with all nodes that report it.
    pub fn impaired_servers(&self) -> Vec<ImpairedServer<'_>> {
        let mut views = BTreeMap::<_, Vec<_>>::new();
        for (node, report) in self.nodes() {
            for server in report.iter().flat_map(|it| &it.failing_servers) {
                views.entry(title(server)).or_default().push((node, server));
            }
        }
        Vec::from_iter(views.into_iter().map(|(title, mut seen)| {
            seen.dedup_by_key(|(node, _)| node.id);
            let own = seen.iter().find(|(node, _)| node.id == self.status.node);
            let (_, server) = *own.unwrap_or(&seen[0]);
            let nodes = Vec::from_iter(seen.iter().map(|(node, _)| &node.name[..])).join(", ");
            ImpairedServer {
                server,
                stops_logins_here: own.is_some() && server.stops_logins,
                text: format!("{title} at {nodes}: {}", server.problem),
            }
        }))
    }
}

fn title(FailingServer { kind, name, server, .. }: &FailingServer) -> String {
    let kind = kind.replace('_', " ");
    match server {
        Some(server) => format!("{kind} {name} ({server})"),
        None => format!("{kind} {name}"),
    }
}
