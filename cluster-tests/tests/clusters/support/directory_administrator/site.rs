//! Configures Quorate as its operator would, and compares its logins, roles and reports with the model.

use std::net::{IpAddr, Ipv4Addr};

use anyhow::{Context, Result, ensure};
use cluster_tests::{Cluster, Expect, api::Api, cluster::SECRET, crowd::Crowd, process, users, wire::Request};
use quorate_directories::{DOMAIN, PASSWORD};
use serde_json::{Value, json};

use super::reference::{Form, Purpose, Reference};
use super::tree::{Id, Kind, Tree};

/// The role comes last, so that the logins have updated it when it is checked.
const REFERENCES: [(Purpose, Form); 7] = [
    (Purpose::Refusal, Form::Dn),
    (Purpose::Refusal, Form::GroupName),
    (Purpose::Refusal, Form::UserPattern),
    (Purpose::RequiredGroup, Form::Dn),
    (Purpose::RequiredGroup, Form::GroupName),
    (Purpose::Application, Form::Dn),
    (Purpose::Role, Form::Dn),
];

const CHANGES_OF_MEANING: [&str; 3] = ["replaced", "gone", "changed"];

pub struct Site<'a> {
    pub cluster: &'a Cluster,
    pub tree: Tree,
    pub references: Vec<Reference>,
    api: Api,
    /// The paths of this round's objects.
    created: Vec<String>,
}

impl<'a> Site<'a> {
    pub fn connect(cluster: &'a Cluster, tree: Tree, settings: &Value) -> Result<Self> {
        let api = cluster.api()?;
        api.add_application("plain", &["password"])?;
        api.add_directory("office", DOMAIN, settings)?;
        cluster.nodes[0].cli("role set helpdesk --mfa-by-default=false")?;
        cluster.nodes[0].cli("directory sync office")?;
        Ok(Self {
            cluster,
            tree,
            references: Vec::new(),
            api,
            created: Vec::new(),
        })
    }

    /// No synchronisation follows, so saving the names has to bind them.
    pub fn configure(&mut self, round: usize, group: Id, user: Id) -> Result<()> {
        let step = format!("Configure {} and {}", self.tree.dn(group), self.login_name(user));
        self.tree.steps.push(step);
        for (position, (purpose, form)) in REFERENCES.into_iter().enumerate() {
            let id = if form.kind() == Kind::User { user } else { group };
            let reference = Reference::new(round, purpose, form, &self.tree, id);
            for (collection, object) in objects(&reference, source(position)) {
                self.api
                    .post(&format!("/api/v1/{collection}?allow_lockout=1"), &object)?;
                self.created.push(format!("/api/v1/{collection}/{}", reference.name));
            }
            self.references.push(reference);
        }
        Ok(())
    }

    pub fn check_around_synchronisation(&self) -> Result<()> {
        self.check_access(false).context("before the synchronisation")?;
        self.check_reports(&self.cluster.nodes[0].cli_json("directory sync office")?)?;
        self.check_access(true).context("after the synchronisation")
    }

    /// Links a recreated user to the new entry, if there is one.
    pub fn relink(&mut self) -> Result<()> {
        if self.tree.unlinked.take().is_none() {
            return Ok(());
        }
        self.tree.steps.push("Relink the user".to_owned());
        let node = &self.cluster.nodes[0];
        let preview = node.cli_json("directory relink office")?;
        let digest = preview["digest"].as_str().context("no digest")?;
        node.cli(&format!("directory relink office --confirm {digest}"))?;
        node.cli("directory sync office")?;
        self.check_access(true)
    }

    pub fn confirm(&mut self) -> Result<()> {
        self.tree.steps.push("Confirm all changes".to_owned());
        let node = &self.cluster.nodes[0];
        let listed = node.cli_json("directory references")?;
        for digest in findings(&listed).filter_map(|it| it["digest"].as_str()) {
            node.cli(&format!("directory references --confirm {digest}"))?;
        }
        for reference in &mut self.references {
            reference.confirm(&self.tree);
        }
        self.check_access(true)
    }

    /// Deletes this round's objects.
    pub fn clear(&mut self) -> Result<()> {
        self.references.clear();
        while let Some(path) = self.created.pop() {
            let answer = self.api.ask("DELETE", &format!("{path}?allow_lockout=1"), None)?;
            ensure!(answer.status < 300, "{path}: {answer}");
        }
        Ok(())
    }

    fn check_access(&self, is_synchronised: bool) -> Result<()> {
        for (position, reference) in self.references.iter().enumerate() {
            for user in self.tree.all(Kind::User) {
                let (name, subject) = (self.login_name(user), reference.subject());
                let found = match reference.purpose {
                    Purpose::Role => self.has_role(&name),
                    _ => self.accepts(source(position), &name),
                };
                let is_allowed = found.with_context(|| format!("{name} at {subject}"))?;
                let verb = if is_allowed { "allows" } else { "denies" };
                ensure!(
                    reference
                        .allows(&self.tree, user, is_synchronised)
                        .is_none_or(|it| it == is_allowed),
                    "{subject} wrongly {verb} {name}"
                );
            }
        }
        Ok(())
    }

    fn check_reports(&self, synchronised: &Value) -> Result<()> {
        let node = &self.cluster.nodes[0];
        let doctor = process::text(&node.try_quorate(&["doctor", "--json"])?);
        for reference in &self.references {
            let subject = reference.subject();
            let finding = findings(synchronised).find(|it| it["object"] == subject);
            let status = finding.and_then(|it| it["status"].as_str());
            let is_reported = status.is_some_and(|it| CHANGES_OF_MEANING.contains(&it));
            ensure!(
                reference.may_be_reported || !is_reported,
                "{subject} has not changed: {synchronised}"
            );
            if reference.has_changed_meaning(&self.tree) {
                ensure!(is_reported, "{subject} is not reported: {synchronised}");
                doctor.must_have([format!("{subject} names").as_str()])?;
                node.wait_for_log(&format!(
                    r#"rule="reference_changed" phase="begun" subject="{subject}""#
                ))?;
            } else if self.tree.hides_group_ids && reference.form.kind() == Kind::Group {
                ensure!(
                    is_reported || status == Some("no_unique_id"),
                    "{subject} has no warning: {synchronised}"
                );
            }
        }
        match self.tree.unlinked {
            Some(user) => synchronised["refused"]
                .to_string()
                .must_have([self.tree.place(user).name.as_str(), "relink"]),
            None => synchronised.must_have(json!({"refused_count": 0})),
        }
    }

    fn accepts(&self, source: IpAddr, user: &str) -> Result<bool> {
        let mut client = Crowd::<()>::new(SECRET, source);
        let request = Request::access(client.secret(), user, PASSWORD.as_bytes(), None);
        Ok(self.cluster.reply(&mut client, 0, request)?.is_accept())
    }

    fn has_role(&self, user: &str) -> Result<bool> {
        Ok(self.api.get(&format!("/api/v1/users/{user}"))?["role"] == "helpdesk")
    }

    fn login_name(&self, user: Id) -> String {
        format!("{}@{DOMAIN}", self.tree.place(user).name)
    }
}

/// The objects for a name, with their collections. Each name has its own client, so that none hides a fault in another.
fn objects(reference: &Reference, source: IpAddr) -> Vec<(&'static str, Value)> {
    let Reference { name, text, .. } = reference;
    let client = |application: &str, required_groups: Value| {
        let settings = json!({
            "name": name, "networks": [source.to_string()], "secret": SECRET,
            "modes": {"one_step": false, "two_step": true, "passcode_only": false},
            "application": application, "required_groups": required_groups,
        });
        ("clients", settings)
    };
    let when = match reference.form {
        Form::Dn | Form::GroupName => json!({"client": name, "groups": [text]}),
        Form::UserPattern => json!({"client": name, "user": text}),
    };
    match reference.purpose {
        Purpose::RequiredGroup => vec![client("plain", json!([text]))],
        Purpose::Application => vec![
            client(users::APPLICATION, json!([])),
            ("rules", json!({"name": name, "when": when, "application": "plain"})),
        ],
        Purpose::Refusal => vec![
            client("plain", json!([])),
            ("rules", json!({"name": name, "when": when, "refuse": true})),
        ],
        Purpose::Role => vec![(
            "role-mappings",
            json!({"name": name, "directory": "office", "group": text, "role": "helpdesk", "unscoped": true}),
        )],
    }
}

/// The address of a name's client.
fn source(position: usize) -> IpAddr {
    Ipv4Addr::new(127, 0, 1, 1 + position as u8).into()
}

fn findings(report: &Value) -> impl Iterator<Item = &Value> {
    report["references"].as_array().into_iter().flatten()
}
