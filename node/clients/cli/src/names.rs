//! Names in place of the IDs with which the API refers to other objects, and in place of mistyped names.

use std::collections::BTreeMap;

use quorate_api::{
    Application, Client, ClusterStatus, ConfiguredObject, Endpoint, GeoProfile, Nothing, Page, Portal, SyslogProfile,
    endpoints,
};
use serde::de::DeserializeOwned;

use crate::{api::Api, limits, mistake::did_you_mean, output::Format};

/// Prepares references for printing: text shows names, and JSON keeps the IDs.
pub async fn for_output(api: &Api, references: Vec<&mut String>) {
    if api.format == Format::Text {
        resolve(api, references).await;
    }
}

/// Replaces IDs with names. An ID stays if its object was deleted, or if the caller may not read it.
pub async fn resolve(api: &Api, references: Vec<&mut String>) {
    let mut known = BTreeMap::<String, Option<String>>::new();
    for id in references {
        if !known.contains_key(id.as_str()) {
            let name = name_of(api, id).await;
            known.insert(id.clone(), name);
        }
        if let Some(Some(name)) = known.get(id.as_str()) {
            id.clone_from(name);
        }
    }
}

async fn name_of(api: &Api, id: &str) -> Option<String> {
    let (prefix, digits) = id.split_once('-')?;
    match prefix {
        _ if digits.len() != 16 => None,
        "a" => object::<Application>(api, id).await,
        "c" => object::<Client>(api, id).await,
        "l" => object::<SyslogProfile>(api, id).await,
        "o" => object::<Portal>(api, id).await,
        "z" => object::<GeoProfile>(api, id).await,
        "k" => Some(api.ask(endpoints::SHOW_API_TOKEN, &[id]).await.ok()?.name),
        "u" => Some(api.ask(endpoints::SHOW_USER, &[id]).await.ok()?.name),
        _ => None,
    }
}

async fn object<K: ConfiguredObject>(api: &Api, id: &str) -> Option<String> {
    Some(api.ask(K::SHOW, &[id]).await.ok()?.name().to_owned())
}

/// `did you mean "x"?`, if the list lacks the typed name and has a similar one.
pub async fn guess<T: DeserializeOwned>(
    api: &Api,
    list: Endpoint<Nothing, Page<T>>,
    typed: &str,
    name: fn(&T) -> &str,
) -> Option<String> {
    let (all, _) = api.list_by(list, &[], limits::GUESSED_NAMES, |page| page).await.ok()?;
    let names = Vec::from_iter(all.iter().map(name));
    let guess = did_you_mean(typed, &names);
    (!guess.is_empty() && !names.contains(&typed)).then(|| guess.trim_end().to_owned())
}

/// The names of the cluster's nodes.
#[derive(Default)]
pub struct Nodes(BTreeMap<u64, String>);

impl Nodes {
    /// Asks for the names, unless the output is JSON.
    pub async fn for_output(api: &Api) -> Self {
        let cluster = match api.format {
            Format::Text => api.ask(endpoints::SHOW_CLUSTER, &[]).await.ok(),
            Format::Json => None,
        };
        cluster.map(|cluster| Self::of(api, &cluster)).unwrap_or_default()
    }

    /// The names in this status, unless the output is JSON.
    pub fn of(api: &Api, cluster: &ClusterStatus) -> Self {
        let started = cluster.nodes.iter().map(|node| (node.id, node.name.clone()));
        let others = cluster.not_started.iter().map(|node| (node.id, node.name.clone()));
        Self(started.chain(others).filter(|_| api.format == Format::Text).collect())
    }

    /// The name of a node, or its number if it is no longer a member.
    pub fn name(&self, id: u64) -> String {
        let name = self.0.get(&id).filter(|name| !name.is_empty());
        name.cloned().unwrap_or_else(|| id.to_string())
    }
}
