//! One user inside the scope `north`, and marked ones outside, with as many ties between them as there can be.

use anyhow::{Context, Result, ensure};
use cluster_tests::http::{Browser, Client, Request, between, encode};
use cluster_tests::radclient::{self, Habits};
use cluster_tests::users::{self, PASSWORD};
use cluster_tests::{Cluster, Node, api::Api};
use serde_json::{Value, json};

/// In the name of every user outside.
pub const NAME_MARK: &str = "zzmarked";
/// In everything else that is outside, so that a response is checked even if it repeats a name from the request.
const MARK: &str = "quokka";

pub const INSIDE: &str = "ida";
pub const OUTSIDE: &str = "zzmarked";
const OUTSIDE_ADMIN: &str = "zzmarked-admin";

/// What a request can name: a user by name and by ID, a token, a token in stock, a RADIUS session and an audit record.
#[derive(Clone, Default)]
pub struct Target {
    pub name: String,
    pub user: String,
    pub token: String,
    pub stock: String,
    pub session: String,
    pub record: String,
}

pub struct Site<'a> {
    pub cluster: &'a Cluster,
    pub node: &'a Node,
    pub root: Api,
    pub inside: Target,
    pub outside: Target,
    /// Like `outside`, but none of it exists.
    pub missing: Target,
    /// What no response may contain, unless the request does.
    marks: Vec<String>,
}

impl<'a> Site<'a> {
    pub fn create(cluster: &'a Cluster) -> Result<Self> {
        let (node, root) = (&cluster.nodes[0], cluster.api()?);
        root.post(
            "/api/v1/scopes",
            &json!({"name": "north", "groups": ["north"], "domains": ["guest.example"]}),
        )?;
        let stock = text(&root.post("/api/v1/tokens", &json!({"name": "quokka-17"}))?["token"]["id"]);
        let outside = user(cluster, OUTSIDE, "Quokka", &stock)?;
        let inside = user(cluster, INSIDE, "north", &stock)?;
        let missing = Target {
            name: "zzabsent".to_owned(),
            user: another(&outside.user),
            token: another(&outside.token),
            stock: another(&stock),
            session: another(&outside.session),
            record: "999999".to_owned(),
        };
        let admin = text(&root.add_user(OUTSIDE_ADMIN)?["id"]);
        let marks = [NAME_MARK, MARK, &admin, &outside.user, &outside.token, &stock];
        let site = Self {
            marks: marks.map(str::to_owned).into(),
            cluster,
            node,
            root,
            inside,
            outside,
            missing,
        };
        site.tie_together()?;
        site.start_rollout()?;
        Ok(site)
    }

    /// The user inside gets a manager and a token from outside, and is unlocked by an admin from there.
    fn tie_together(&self) -> Result<()> {
        self.root
            .patch(&format!("/api/v1/users/{INSIDE}"), &json!({"manager": OUTSIDE}))?;
        let moved = text(&self.root.add_token(OUTSIDE, &json!({"name": "moved"}))?["token"]["id"]);
        self.root
            .post(&format!("/api/v1/tokens/{moved}/assign"), &json!({"user": INSIDE}))?;
        self.root.force_role(OUTSIDE_ADMIN, "admin")?;
        let mut browser = self.sign_in(OUTSIDE_ADMIN)?;
        let form = encode(&[("form_token", &form_token(&mut browser)?)]);
        let unlock = format!("/people/{}/unlock", self.inside.user);
        browser.visit("POST", &unlock, &form)?.text()?;
        self.root.add_token(OUTSIDE_ADMIN, &json!({"kind": "registration"}))?;
        ensure!(
            self.cluster
                .gateway_login(0, "zzmarked-typo", PASSWORD, None)?
                .is_reject()
        );
        Ok(())
    }

    /// A wave inside and one outside, which has a user who still has to enrol.
    fn start_rollout(&self) -> Result<()> {
        let waves = ["north", "Quokka"].map(|group| json!({"group": group, "until_ms": 4_102_444_800_000_u64}));
        let application = json!({"name": "remote", "factors": [["password"], ["code"]], "waves": waves});
        self.root.post("/api/v1/applications", &application)?;
        let client = json!({"name": "remote", "networks": ["192.0.2.83"], "application": "remote"});
        self.root.post("/api/v1/clients", &client)?;
        self.root.add_user("zzmarked-new")?;
        let groups = json!({"groups": ["Quokka"]});
        self.root.patch("/api/v1/users/zzmarked-new", &groups)?;
        Ok(())
    }

    /// The first mark that a response has and its request has not.
    pub fn mark_in(&self, request: &str, response: &str) -> Option<String> {
        let (request, response) = (request.to_lowercase(), response.replace("<wbr>", "").to_lowercase());
        let mark = self
            .marks
            .iter()
            .find(|it| response.contains(*it) && !request.contains(*it))?;
        let at = response.find(mark)?;
        Some(response[response.floor_char_boundary(at.saturating_sub(80))..at + mark.len()].to_owned())
    }

    pub fn outside_as_root(&self) -> Result<Vec<Value>> {
        let paths = [
            format!("users/{OUTSIDE}"),
            format!("users/{OUTSIDE}/tokens"),
            format!("audit?user={OUTSIDE}"),
            format!("radius-sessions?user={OUTSIDE}"),
            format!("tokens/{}", self.outside.stock),
        ];
        let read = |path| {
            let body = self.root.get(&format!("/api/v1/{path}"))?;
            Ok(body.get("items").cloned().unwrap_or(body))
        };
        paths.into_iter().map(read).collect()
    }

    /// Adds a user outside, with a token, logins and a RADIUS session.
    pub fn grow_outside(&self) -> Result<()> {
        user(self.cluster, "zzmarked-later", "Quokka", "").map(drop)
    }

    pub fn api_token(&self, role: &str, is_scoped: bool) -> Result<String> {
        let token = json!({"name": role, "role": role, "scopes": is_scoped.then_some(["north"])});
        Ok(text(&self.root.post("/api/v1/api-tokens", &token)?["bearer"]))
    }

    /// The access token of an OAuth agent with the scope.
    pub fn agent(&self, role: &str) -> Result<String> {
        let agent = json!({"name": role, "role": role, "scopes": ["north"], "requests_per_second": 0});
        let created = self.root.post("/api/v1/oauth-clients", &agent)?;
        let request = Request::post("/api/v1/oauth/token").form("grant_type=client_credentials");
        let request = request.basic(&text(&created["client"]["id"]), &text(&created["secret"]));
        Ok(text(&Client::of(self.node).send(&request)?.json(200)?["access_token"]))
    }

    /// A new user with this role, signed in at the console.
    pub fn staff(&self, role: &str, is_scoped: bool) -> Result<Browser> {
        let name = format!("{role}-{}", if is_scoped { "north" } else { "everywhere" });
        users::create(&self.root, &name)?;
        let access = json!({"role": role, "scopes": is_scoped.then_some(["north"])});
        self.root.patch(&format!("/api/v1/users/{name}/access"), &access)?;
        self.sign_in(&name)
    }

    fn sign_in(&self, user: &str) -> Result<Browser> {
        let link = text(&self.node.json(&["console", "link", user, "--json"])?["url"]);
        let mut browser = Browser::new(self.node, &self.node.https.to_string());
        let (_, code) = link.split_once('?').context("no sign-in link")?;
        browser.visit("POST", "/sign-in/link", code)?.text()?;
        Ok(browser)
    }
}

pub fn form_token(browser: &mut Browser) -> Result<String> {
    let page = browser.get("/account")?.text()?;
    let token = between(&page, r#"name="form_token" value=""#, "\"");
    Ok(token.context("no form token")?.to_owned())
}

pub fn text(value: &Value) -> String {
    value.as_str().unwrap_or_default().to_owned()
}

/// A user in one group, with a token, an accepted and a rejected login, and a RADIUS session.
fn user(cluster: &Cluster, name: &str, group: &str, stock: &str) -> Result<Target> {
    let (root, path) = (cluster.api()?, format!("/api/v1/users/{name}"));
    let mut person = users::create(&root, name)?;
    let user = root.patch(
        &path,
        &json!({"display_name": format!("{group} user"), "groups": [group]}),
    )?;
    let token = text(&root.get(&format!("{path}/tokens"))?["items"][0]["id"]);
    root.patch(
        &format!("/api/v1/tokens/{token}"),
        &json!({"name": format!("{group}-1")}),
    )?;
    for code in [person.wrong_code(1), person.code()] {
        cluster.gateway_login(0, name, &format!("{PASSWORD}{code}"), None)?;
    }
    let start = format!("User-Name = {name}, Acct-Status-Type = Start, Acct-Session-Id = \"{group}-{name}\"\n");
    ensure!(radclient::account(cluster.nodes[0].radius, Habits::default(), &start)?);
    Ok(Target {
        name: name.to_owned(),
        user: text(&user["id"]),
        token,
        stock: stock.to_owned(),
        session: text(&root.get(&format!("/api/v1/radius-sessions?user={name}"))?["items"][0]["id"]),
        record: root.get(&format!("/api/v1/audit?user={name}&result=accepted"))?["items"][0]["seq"].to_string(),
    })
}

/// The ID with another last digit.
fn another(id: &str) -> String {
    let (start, last) = id.split_at(id.len() - 1);
    format!("{start}{}", if last == "0" { 1 } else { 0 })
}

impl Target {
    /// The addresses that a route has for this target. A placeholder's meaning follows from the segment before it.
    pub fn addresses(&self, route: &str) -> Vec<String> {
        let (mut addresses, mut previous) = (vec![String::new()], "");
        for segment in route.split('/').skip(1) {
            let values: &[&str] = match previous {
                _ if !segment.starts_with('{') => &[segment],
                "users" | "people" | "attributes" => &[&self.name, &self.user],
                "tokens" | "passkeys" => &[&self.token, &self.stock],
                "radius-sessions" => &[&self.session],
                "audit" | "logins" => &[&self.record],
                "clients" => &["gateway"],
                _ => &["1"],
            };
            let extend = |start: &String| Vec::from_iter(values.iter().map(|value| format!("{start}/{value}")));
            addresses = addresses.iter().flat_map(extend).collect();
            previous = segment;
        }
        addresses
    }

    /// Queries that select this target in one list or another.
    pub fn queries(&self) -> [String; 7] {
        let Target { name, user, .. } = self;
        let part = &name[..name.len().min(6)];
        [
            format!("?user={name}"),
            format!("?user={user}"),
            format!("?q={part}"),
            format!("?contains={part}"),
            format!("?client=gateway&user={name}"),
            "?owner=stock".to_owned(),
            "?last=100".to_owned(),
        ]
    }
}
