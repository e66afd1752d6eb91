//! The cluster's CA: its rotation, and certificates for nodes that cannot renew theirs.

use quorate_api::{AuthorityStatus, FinishAuthority};
use quorate_ui::protect::download;

use crate::prelude::*;

const CERTIFICATES: &str = "/cluster/certificates";
const DOWNLOAD: &str = "/cluster/authority/ca.pem";
const ROTATE: &str = "/cluster/authority/rotate";
const FINISH: &str = "/cluster/authority/finish";
const CERTIFY: &str = "/cluster/authority/certify";
const PEM: &str = "application/x-pem-file";

pub(super) fn routes(routes: Routes) -> Routes {
    routes
        .page(DOWNLOAD, Permission::ReadCluster, trusted)
        .dangerous(ROTATE, Permission::ManageCluster, rotate)
        .dangerous(FINISH, Permission::ManageCluster, finish)
        .page(CERTIFY, Permission::ManageCluster, certify)
        .dangerous(CERTIFY, Permission::ManageCluster, certify)
}

pub(super) fn card(visit: &Visit, status: &AuthorityStatus) -> Card {
    let mut card = Card::new(t("Cluster CA"))
        .action(Link::new(t("Download the CA certificate"), DOWNLOAD).class("button small"))
        .part(Shown::new("SHA-256".text(), &status.signing));
    if let Some(other) = &status.also_trusted {
        card = card.part(Shown::new(t("Also trusted"), other)).part(Notice::warning(t(
            "A rotation is in progress. Download the file again and install it on all HTTPS clients before you finish.",
        )));
    }
    if !visit.may(Permission::ManageCluster) {
        return card;
    }
    let is_one_down = status.nodes.iter().any(|node| node.expires_ms.is_none());
    let next = match status.also_trusted {
        None => Action::new(t("Rotate the CA"), ROTATE).confirmed(t(
            "Create a new CA? You will need to install it on all HTTPS clients that trust the current one.",
        )),
        Some(_) if is_one_down => Action::new(t("Finish the rotation"), format!("{FINISH}?force=1")).confirmed(t(
            "A node is down. If you finish without it, you must issue its certificate manually.",
        )),
        Some(_) => Action::new(t("Finish the rotation"), FINISH).confirmed(t(
            "HTTPS clients that trust only the old CA will no longer be able to connect.",
        )),
    };
    card.action(Link::new(t("Issue a node certificate"), CERTIFY).class("button small"))
        .part(next)
}

async fn trusted(visit: Visit) -> Outcome {
    let status = visit.api(SHOW_AUTHORITY).call().await?;
    Ok(download("quorate-ca.pem", PEM, status.ca_pem))
}

async fn rotate(visit: Visit) -> Outcome {
    visit.api(ROTATE_AUTHORITY).call().await?;
    visit.done(CERTIFICATES, t("New CA created"))
}

async fn finish(visit: Visit) -> Outcome {
    let force = visit.query.has("force");
    visit.api(FINISH_AUTHORITY).send(&FinishAuthority { force }).await?;
    visit.done(CERTIFICATES, t("Old CA retired"))
}

async fn certify(visit: Visit) -> Outcome {
    let page = Page::new(t("Issue a node certificate")).under(t("Certificates"), CERTIFICATES);
    let lead = t("Use this for a node that was offline too long to renew its certificate automatically.");
    let page = page.lead(lead);
    let label = t("Output of {command} on that node").with("command", "quorate certificate request");
    let fields = vec![Field::area("request", label).required()];
    let form = Form::new(&visit, CERTIFY, t("Issue a node certificate"), fields);
    if !visit.is_post {
        return visit.show(page.part(form));
    }
    match visit.api(CERTIFY_NODE).form(&form).await {
        Ok(issued) => Ok(download("node.pem", PEM, issued.certificates)),
        Err(refused) => visit.show(page.part(form.refused(&refused))),
    }
}
