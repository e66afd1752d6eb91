//! Recovery codes: their download, and how many a user has left.

use quorate_core::{Token, TokenKind, Used};

use crate::prelude::*;
use crate::protect;

const DOWNLOAD: &str = "/recovery-codes";

pub fn routes(routes: Routes) -> Routes {
    routes.open(DOWNLOAD, |_, browser| async move { file(&browser) })
}

/// The button that saves these codes, one on each line. Its form carries them, because the cluster has only verifiers.
pub fn download(user: impl ToString, lines: &str) -> Action {
    Action::new(t("Download the codes"), DOWNLOAD)
        .with("user", user)
        .with("codes", lines)
}

fn file(browser: &Browser) -> Response {
    if !browser.is_post {
        return protect::redirect("/");
    }
    let title = t("Recovery codes").read_by(&browser.reader);
    let (brand, user, codes) = (browser.brand(), browser.form.get("user"), browser.form.get("codes"));
    let content = format!("{title}\r\n{brand}\r\n{user}\r\n\r\n{codes}\r\n");
    protect::download("recovery-codes.txt", "text/plain; charset=utf-8", content)
}

/// On all of the visitor's sheets together; none without a sheet.
pub fn recovery_codes_left(visit: &Visit) -> Option<u32> {
    let state = visit.state();
    let tokens = state.tokens_of(visit.session.user.id);
    let active = tokens.filter(|token| token.active_at(visit.reader.now_ms));
    let unused = active.filter_map(|token| unused_codes(token));
    unused.reduce(u32::saturating_add)
}

pub fn unused_codes(sheet: &Token) -> Option<u32> {
    match (sheet.kind, sheet.used) {
        (TokenKind::Recovery { codes }, Used::Slots { spent }) => {
            Some(u32::from(codes).saturating_sub(spent.count_ones()))
        }
        _ => None,
    }
}

pub fn codes_left(left: u32) -> Text {
    t("You have {n} recovery code left.|You have {n} recovery codes left.").with("n", left)
}
