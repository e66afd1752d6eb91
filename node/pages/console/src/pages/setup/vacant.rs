//! The pages of a machine without a node: new cluster, join or restore. There is no state, no key and no session yet.

use std::sync::Arc;

use axum::Router;
use axum::extract::{Request, State};
use quorate_app::Clock;
use quorate_app::nodes::{HeldPages, PageAudience, PageKey};
use quorate_core::{TokenId, restore::Restored};
use quorate_ui::Bundle;
use quorate_ui::kept::before_node;
use quorate_ui::protect::redirect;
use quorate_ui::{language, protect, trouble};

use super::steps::choice;
use super::{Cause, Founded, Founder, Gate, NotFounded, Order, START, Step, gate};
use crate::frame;
use crate::limits;
use crate::prelude::*;

const JOIN: &str = "/setup/join";
const RESTORE: &str = "/setup/restore";

/// What these pages work with.
pub struct UninitialisedNode {
    pub gate: Arc<dyn Gate>,
    pub founder: Box<dyn Founder>,
    pub clock: Arc<dyn Clock>,
    pub bundle: &'static Bundle,
    /// The results of forms, for Back and reload.
    pub pages: HeldPages,
}

impl UninitialisedNode {
    /// Every address leads to the setup. Each request needs its [`quorate_web::Peer`] in the extensions.
    pub fn router(self) -> Router {
        protect::around(self.bundle, Router::new().fallback(serve).with_state(Arc::new(self)))
    }
}

async fn serve(State(vacant): State<Arc<UninitialisedNode>>, request: Request) -> Response {
    let (mut parts, body) = request.into_parts();
    let mut browser = Browser::of(&mut parts, vacant.bundle, Arc::new(frame::Bare), vacant.clock.now_ms()).await;
    let is_admitted = gate::admits(&*vacant.gate, &browser);
    if is_admitted && let Some(caller) = &browser.caller {
        caller.has_authenticated();
    }
    let upload_bytes = if is_admitted { limits::BACKUP_MIB << 20 } else { 0 };
    if let Some(kept) = before_node::show(&vacant.pages, &browser) {
        return kept;
    }
    let mut response = match browser.read(body, upload_bytes).await {
        Ok(()) => answer(&vacant, &browser).await,
        Err(refused) => browser.show(trouble::page(&refused, &browser)),
    };
    let audience = if is_admitted {
        PageAudience::Staff
    } else {
        PageAudience::Public
    };
    let mut key = PageKey::default();
    getrandom::fill(&mut key).expect("invariant: the system gives randomness");
    before_node::keep(&vacant.pages, audience, key, &browser, &mut response);
    response
}

async fn answer(vacant: &UninitialisedNode, browser: &Browser) -> Response {
    let way = match browser.path() {
        START => Way::New,
        JOIN => Way::Join,
        RESTORE => Way::Restore,
        "/language" => return language::choose(browser),
        _ => return redirect(START),
    };
    if let Some(response) = gate::stop(&*vacant.gate, browser) {
        return response;
    }
    let order = match browser.is_post.then(|| way.order(browser)).transpose() {
        Ok(Some(Some(order))) => order,
        Ok(_) => return browser.show(way.page(browser, None)),
        Err(mistake) => return browser.show(way.page(browser, Some(mistake))),
    };
    match vacant.founder.found(order).await {
        Ok(Founded::New) => redirect(START),
        // The node now has another certificate, so a redirect would hide these pages behind a browser's warning.
        Ok(Founded::Joined) => before_node::skip(browser.show(joined())),
        Ok(Founded::Restored {
            backup_ms,
            restored,
            isolated_nodes,
        }) => before_node::skip(browser.show(report(backup_ms, &restored, &isolated_nodes))),
        Err(refused) => browser.show(way.page(browser, Some(refused.into()))),
    }
}

#[derive(Clone, Copy)]
enum Way {
    New,
    Join,
    Restore,
}

/// What is wrong, at which field if at any.
struct Mistake {
    field: Option<&'static str>,
    sentence: Text,
}

impl Way {
    /// `None` if the form is another one, such as the code sent twice.
    fn order(self, browser: &Browser) -> Result<Option<Order>, Mistake> {
        let at = |field, sentence| Mistake {
            field: Some(field),
            sentence,
        };
        match self {
            Way::New => Ok(browser.form.has("new").then_some(Order::New)),
            Way::Join => {
                let words: Vec<&str> = browser.form.get("line").split_whitespace().collect();
                let found = words.windows(3).find(|three| three[1] == "--token");
                let found = found.ok_or_else(|| at("line", incomplete()))?;
                Ok(Some(Order::Join {
                    address: found[0].to_owned(),
                    token: found[2].to_owned().into(),
                }))
            }
            Way::Restore => {
                let missing = || at("backup", t("Choose the backup file."));
                let Some(backup) = &browser.upload("backup").ok_or_else(missing)?.content else {
                    let large = t("This file is larger than {size} MiB. Run “quorate restore” on the machine instead.");
                    return Err(at("backup", large.with("size", limits::BACKUP_MIB)));
                };
                let (form, backup) = (&browser.form, backup.to_vec());
                let key = form.has("key").then(|| form.get("key").to_owned().into());
                Ok(Some(Order::Restore { backup, key }))
            }
        }
    }

    fn page(self, browser: &Browser, mistake: Option<Mistake>) -> Page {
        let (page, form) = match self {
            Way::New => return choices(mistake),
            Way::Join => join(browser),
            Way::Restore => restore(browser),
        };
        page.under(t("Other setup options"), START).part(match mistake {
            Some(Mistake { field, sentence }) => match field {
                Some(field) => form.error(field, sentence),
                None => form.part(Notice::bad(sentence)),
            },
            None => form,
        })
    }
}

impl From<NotFounded> for Mistake {
    fn from(refused: NotFounded) -> Self {
        let field = match refused.cause {
            Cause::TokenDamaged | Cause::TokenRefused | Cause::Unreachable => Some("line"),
            Cause::Backup => Some("backup"),
            Cause::Key => Some("key"),
            Cause::KeyInPlace | Cause::Taken | Cause::Machine => None,
        };
        let detailed = |sentence| Text::Joined(vec![sentence, format!("({})", refused.detail).text()], " ");
        let sentence = match refused.cause {
            Cause::TokenDamaged => incomplete(),
            Cause::TokenRefused => detailed(t("The cluster did not admit this machine. Create a new join command.")),
            Cause::Unreachable => detailed(t(
                "That node is not responding. Check that its cluster port is open for UDP or TCP.",
            )),
            Cause::Backup => detailed(t("This file cannot be read as a backup. Choose another one.")),
            Cause::Key => detailed(t(
                "Enter the application key of the cluster that this backup was taken from.",
            )),
            Cause::KeyInPlace => detailed(t(
                "This machine has a key but no data. Mount the disk, or run “quorate init” to use this key.",
            )),
            Cause::Taken => detailed(t("This machine is already being set up. Reload the page.")),
            Cause::Machine => detailed(t("The node cannot be created on this machine.")),
        };
        Self { field, sentence }
    }
}

fn incomplete() -> Text {
    t("The join command is incomplete or mistyped. Copy the whole line.")
}

fn choices(mistake: Option<Mistake>) -> Page {
    let new = Action::new(t("Create a new cluster"), START).with("new", 1);
    let join = Link::new(t("Join a cluster"), JOIN);
    let restore = Link::new(t("Restore a backup"), RESTORE);
    let choices = Html::all([
        choice("server", new, t("This machine becomes the first node.")),
        choice("cluster", join, t("You need a join command from one of its nodes.")),
        choice("archive", restore, t("You need the backup and its application key.")),
    ]);
    let notice = Html::all(mistake.map(|mistake| Notice::bad(mistake.sentence)));
    let page = Step::Cluster.page(t("How do you want to start?"));
    page.part(notice).part(choices.within("setup-choices"))
}

fn join(browser: &Browser) -> (Page, Form) {
    let line = Field::area("line", t("Join command")).required().focused();
    let line = line.example("quorate join mfa-1.example.org:7443 --token qj1-…");
    let hint = t("Get it from the cluster’s console, or run “quorate join-token create”.");
    let form = Form::new(browser, JOIN, t("Join"), vec![line.hint(hint)]);
    (Step::Cluster.page(t("Join a cluster")), form)
}

fn restore(browser: &Browser) -> (Page, Form) {
    let key = Field::area("key", t("Application key")).example("qk1-…");
    let fields = vec![
        Field::file("backup", t("Backup file")).required(),
        key.hint(t("Leave empty if the key is already on this machine.")),
    ];
    let warning = t("Stop all nodes of the previous cluster first, or they will keep answering logins.");
    let page = Step::Cluster.page(t("Restore a backup")).part(Notice::warning(warning));
    (page, Form::new(browser, RESTORE, t("Restore"), fields))
}

fn joined() -> Page {
    let page = Page::new(t("This machine has joined the cluster"));
    let next = t("It will copy all data, then automatically become a voter.");
    with_way_on(page.part(Notice::good(next)))
}

/// What `quorate restore` reports.
fn report(backup_ms: u64, restored: &Restored, isolated_nodes: &[String]) -> Page {
    let state = &restored.state;
    let owner = |id: &TokenId| {
        let token = state.token(*id)?;
        Some(state.user(token.user).map_or(token.name.text(), |it| it.name.text()))
    };
    let owners = |tokens: &[TokenId]| Vec::from_iter(tokens.iter().filter_map(owner));
    let narrowed = restored.narrowed.iter().filter_map(|id| state.application(*id));
    let list = |sentence: Text, names: Vec<Text>| {
        let notice = Notice::warning(sentence).part(Text::list(&names));
        notice.only_if(!names.is_empty())
    };
    let suspended = t("Counter-based tokens are suspended until they are verified with a valid code:");
    let used_up = t("Recovery, temporary and registration codes must be replaced:");
    let stricter = t("These applications no longer accept the password alone:");
    let ended =
        t("Users without a token whose grace period has ended: {n}. Invite them, or set their deadlines again.")
            .with("n", restored.grace_ended.len());
    let users = restored
        .grace_ended
        .iter()
        .take(limits::LIST_ROWS)
        .filter_map(|id| state.user(*id));
    let isolated = t(
        "These nodes of the previous cluster may still serve in isolation, and accept users whom you disable here. Stop them:",
    );
    let lead = t("The data is as of {time}. Authenticator apps will work again in a minute or two.");
    let page = with_way_on(Page::new(t("The backup was restored")).lead(lead.with("time", Text::Time(backup_ms))));
    let review = t("Anything that was disabled, lost or deleted after the backup is active again. Review these items.");
    let new_ca = t(
        "The CA was replaced, because the application key was rotated after the backup. Give the new CA to all HTTPS clients.",
    );
    page.part(Notice::warning(review))
        .part(Notice::warning(new_ca).only_if(!restored.keeps_ca))
        .part(list(isolated, isolated_nodes.iter().map(|name| name.text()).collect()))
        .part(list(suspended, owners(&restored.suspended)))
        .part(list(used_up, owners(&restored.used_up)))
        .part(list(stricter, narrowed.map(|it| it.name.text()).collect()))
        .part(list(ended, users.map(|it| it.name.text()).collect()))
}

fn with_way_on(page: Page) -> Page {
    let note = t("The node has a new certificate from its cluster, so your browser may show another warning.");
    let console = Link::new(t("Open the console"), "/").class("button primary");
    page.part(note).part(console)
}
