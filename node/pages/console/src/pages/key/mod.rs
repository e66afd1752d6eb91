//! The application key: its rotation, and nodes that wait for their passphrase.

use quorate_api::{KeyPhase, KeyStatus, NodeKey, NodeKeyState};

use crate::prelude::*;

pub(super) fn routes(routes: Routes) -> Routes {
    routes
        .page("/key", Permission::ReadCluster, show)
        .dangerous("/key/rotate", Permission::ManageCluster, rotate)
        .change("/key/unseal", Permission::ManageCluster, unseal)
}

async fn show(visit: Visit) -> Outcome {
    let status = visit.api(SHOW_KEY).call().await?;
    let may = visit.may(Permission::ManageCluster);
    let unseal = unseal_card(unseal_form(&visit, &status)).only_if(may && sealed(&status).next().is_some());
    // A sealed voter prevents a rotation.
    let rotate = rotate_card(rotate_form(&visit)).only_if(may && sealed(&status).all(|node| node.replica));
    visit.show(page(&status).part(unseal).part(rotate))
}

async fn rotate(visit: Visit) -> Outcome {
    let form = rotate_form(&visit);
    let Err(refused) = visit.api(ROTATE_KEY).form(&form).await else {
        let sentence =
            t("A new key is in use. Copy it from a node to a safe place. You need it to restore new backups.");
        return visit.done("/key", sentence);
    };
    let status = visit.api(SHOW_KEY).call().await?;
    visit.show(page(&status).part(rotate_card(form.refused(&refused))))
}

async fn unseal(visit: Visit) -> Outcome {
    let status = visit.api(SHOW_KEY).call().await?;
    let form = unseal_form(&visit, &status);
    match visit.api(UNSEAL).form(&form).await {
        Ok(_) => visit.done("/key", t("The node is unsealed.")),
        Err(refused) => visit.show(page(&status).part(unseal_card(form.refused(&refused)))),
    }
}

fn page(status: &KeyStatus) -> Page {
    let phase = match status.phase {
        KeyPhase::Resealing => Some(t("Secrets left to re-encrypt: {count}").with("count", status.remaining)),
        KeyPhase::Grace => Some(t("Logins that started with the previous key can still be completed.")),
        KeyPhase::Cleaning => Some(t("The nodes are deleting their old files.")),
        KeyPhase::Settled => None,
    };
    Page::new(t("Application key"))
        .lead(t("Key {number} is in use").with("number", status.key))
        .part(Html::all(phase.map(Notice::warning)))
        .part(Table::new([t("Node"), t("Status")], status.nodes.iter().map(row)))
}

fn row(node: &NodeKey) -> [Html; 2] {
    let badge = match node.state {
        NodeKeyState::Unsealed => Badge(Tone::Good, t("Unsealed")),
        NodeKeyState::ReadOnly => Badge(Tone::Good, t("Unsealed, key is read-only")),
        NodeKeyState::Sealed => Badge(Tone::Bad, t("Sealed, needs its passphrase")),
        NodeKeyState::Outdated => Badge(Tone::Bad, t("Missed a rotation, needs the new key")),
        NodeKeyState::NoAnswer => Badge(Tone::Bad, t("No response")),
        NodeKeyState::Witness => Badge(Tone::Good, t("Witness")),
    };
    [(&node.name).html(), badge.html()]
}

fn sealed(status: &KeyStatus) -> impl Iterator<Item = &NodeKey> {
    status.nodes.iter().filter(|node| node.state == NodeKeyState::Sealed)
}

fn rotate_form(visit: &Visit) -> Form {
    let hint = t("Leave empty so that logins in progress can finish. Enter 0 if the key was stolen.");
    let grace = Field::duration("grace_ms", t("Accept the previous key for"))
        .default_text(t("Challenge timeout"))
        .hint(hint);
    let force = Field::switch("force", t("Continue without unavailable replicas"))
        .hint(t("They serve no logins until you import the new key there."));
    let has_replicas = visit.state().nodes().any(|node| node.replica);
    let fields = [grace].into_iter().chain(has_replicas.then_some(force)).collect();
    Form::new(visit, "/key/rotate", t("Rotate the key"), fields)
        .confirmed(t("Rotate the key? You will need to back up the new key."))
}

fn rotate_card(form: Form) -> Card {
    let lead = t("All secrets are re-encrypted without interrupting logins. Then all console sessions end.");
    Card::new(t("Key rotation")).lead(lead).part(form)
}

fn unseal_form(visit: &Visit, status: &KeyStatus) -> Form {
    let nodes = sealed(status).map(|node| (node.id, Text::Plain(node.name.clone())));
    let passphrase = Field::password("passphrase", t("Passphrase")).autocomplete("off");
    let fields = vec![Field::choice("node", t("Node"), nodes), passphrase.required()];
    Form::new(visit, "/key/unseal", t("Unseal"), fields)
}

fn unseal_card(form: Form) -> Card {
    Card::new(t("Unseal")).part(form)
}
