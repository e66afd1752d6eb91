//! One table of inputs for each kind, against every field of that kind. A new field fails until it is listed here.

mod certificates;
mod lists;
mod proxies;

use std::collections::BTreeSet;
use std::sync::atomic::{AtomicU32, Ordering};

use quorate_core::Level;
use serde_json::{Value, json};

use crate::support::{Answer, Node};

/// A field of `requests.txt`.
struct Field {
    method: &'static str,
    path: &'static str,
    request: &'static str,
    name: &'static str,
    body: String,
}

impl Field {
    fn all(kind: &str) -> Vec<Self> {
        let mut all = Vec::new();
        for entry in include_str!("requests.txt").split("\n\n").skip(1) {
            let (head, body) = entry.split_once('\n').unwrap();
            let words = Vec::from_iter(head.split(' '));
            for (name, _) in words
                .iter()
                .copied()
                .filter_map(|it| it.split_once(':'))
                .filter(|it| it.1 == kind)
            {
                all.push(Self {
                    method: words[0],
                    path: words[1],
                    request: words[2],
                    name,
                    body: body.to_owned(),
                });
            }
        }
        all
    }

    fn label(&self) -> String {
        format!("{}.{}", self.request, self.name)
    }

    /// Sends the request with the members of this object in place of the field.
    async fn send(&self, node: &Node, members: Value) -> Answer {
        static NEXT: AtomicU32 = AtomicU32::new(0);
        let (name, members) = (
            format!("n{}", NEXT.fetch_add(1, Ordering::Relaxed)),
            members.to_string(),
        );
        let body = self
            .body
            .replace("$N", &name)
            .replace("$FIELD", &members[1..members.len() - 1]);
        let body: Value = serde_json::from_str(&body).unwrap();
        node.root(self.method, self.path, body).await
    }

    /// Checks what the response shows in the field.
    async fn assert_reads(&self, node: &Node, members: Value, expected: impl Fn(&Value) -> bool) {
        let Answer { status, body, .. } = self.send(node, members.clone()).await;
        let is_right = values_of(&body, self.name).into_iter().any(expected);
        assert!(
            status.is_success() && is_right,
            "{}: {members} gives {body}",
            self.label()
        );
    }
}

async fn node() -> Node {
    node_at(Level::CURRENT).await
}

async fn node_at(level: Level) -> Node {
    let node = Node::at(level).await;
    node.post(
        "applications",
        json!({"name": "vpn", "factors": [["password"], ["code"]]}),
    )
    .await;
    node.post("portals", json!({"name": "door", "url": "door.test"})).await;
    node
}

/// A message gateway of each kind, after its adapter has read these inputs. The API only passes them on.
fn gateways(ca: &str, proxy: &str, list: &str) -> Value {
    let (trust, proxy, url) = (json!({"ca_pem": ca}), json!({"host": proxy}), "https://a.test/");
    let oauth2 = json!({"token_url": url, "client": {"id": "a"}, "proxy": proxy, "trust": trust});
    let kinds = [
        json!({"http": {"url": url, "proxy": proxy, "trust": trust, "authentication": {"o_auth2": oauth2}}}),
        json!({"smtp": {"servers": [], "from": "a@a.test", "trust": trust, "pins": [list]}}),
        json!({"smpp": {"servers": [], "system_id": "a", "trust": trust}}),
    ];
    json!(kinds.map(|kind| {
        let asked = json!({"name": "a", "channels": [], "country_codes": [list], "mail_domains": [list], "kind": kind});
        let mut gateway: quorate_delivery::Gateway = serde_json::from_value(asked).unwrap();
        gateway.repair();
        gateway
    }))
}

/// The values with this key, at any depth.
fn values_of<'a>(value: &'a Value, key: &str) -> Vec<&'a Value> {
    let members = value.as_object().into_iter().flat_map(|it| it.values());
    let inner = members.chain(value.as_array().into_iter().flatten());
    inner.flat_map(|it| values_of(it, key)).chain(value.get(key)).collect()
}

/// Fails if a request of the API has a field of this kind that is not listed as `TYPE.FIELD`.
fn assert_complete(listed: &[String], is_of_kind: fn(&str, &Value) -> bool) {
    let file = std::fs::read(concat!(env!("CARGO_MANIFEST_DIR"), "/../../../docs/openapi.json"));
    let api: Value = serde_json::from_slice(&file.unwrap()).unwrap();
    let (mut unread, mut seen, mut found) = (values_of(&api, "requestBody"), BTreeSet::new(), Vec::new());
    while let Some(schema) = unread.pop() {
        let names = values_of(schema, "$ref")
            .into_iter()
            .filter_map(|it| it.as_str()?.rsplit('/').next());
        for name in names.filter(|name| seen.insert(*name)) {
            let named = &api["components"]["schemas"][name];
            let fields = named["properties"].as_object().into_iter().flatten();
            found.extend(
                fields
                    .filter(|it| is_of_kind(it.0, it.1))
                    .map(|it| format!("{name}.{}", it.0)),
            );
            unread.push(named);
        }
    }
    assert!(!found.is_empty());
    found.retain(|field| !listed.contains(field));
    assert!(
        found.is_empty(),
        "use the reader for these fields, and list them: {found:?}"
    );
}
