//! How to sign in where no prompt asks for the code, such as on Wi-Fi.

use quorate_core::command::Owner;
use quorate_core::login::{self, ClientLabel, CodeEntry, Instruction};
use quorate_core::{CodeKind, CodeKinds};
use quorate_ui::prelude::*;

use super::{ENROL, methods};

/// None if all of the user's clients ask for the code themselves.
pub(crate) fn card(visit: &Visit, owner: &Owner<'_>) -> Option<Card> {
    let all = with_kinds(visit, held(owner));
    (!all.is_empty()).then(|| {
        Card::new(t("How to sign in from now on"))
            .part(Html::all(all.iter().map(paragraph)))
            .part(Html::all(push_offer(visit, owner)))
    })
}

/// Whether the user can add approval on a phone, and would then enter no code for Wi-Fi.
fn prefers_push(visit: &Visit, owner: &Owner<'_>) -> bool {
    !held(owner).contains(CodeKind::Push)
        && methods::offered(visit, owner).contains(&CodeKind::Push)
        && with_kinds(visit, CodeKinds::of(&[CodeKind::Push]))
            .iter()
            .any(|it| it.client == ClientLabel::Wifi)
}

pub(super) fn push_offer(visit: &Visit, owner: &Owner<'_>) -> Option<Html> {
    prefers_push(visit, owner).then(|| {
        let why = t("For Wi-Fi, we recommend approval on your phone. Your saved password then keeps working.");
        let button = Action::new(t("Set up approval on your phone"), ENROL).with("method", "push");
        why.within("enrol-why").and(button).within("enrol-offer")
    })
}

pub(super) fn name(label: &ClientLabel) -> Text {
    match label {
        ClientLabel::Named(name) => name.text(),
        ClientLabel::Wifi => t("Wi-Fi"),
        ClientLabel::NetworkDevices => t("Network devices"),
    }
}

fn held(owner: &Owner<'_>) -> CodeKinds {
    owner.daily_factors().map(|token| token.kind.code_kind()).collect()
}

fn with_kinds(visit: &Visit, kinds: CodeKinds) -> Vec<Instruction> {
    login::instructions(&visit.state(), &visit.session.user, kinds, visit.reader.now_ms)
}

fn paragraph(instruction: &Instruction) -> Html {
    let typed = |how: Text, example: &str| {
        let sentences = Text::Joined(vec![t("A saved password alone no longer works."), how], " ");
        sentences.html().and(example.text().within("enrol-example"))
    };
    let how = match &instruction.entry {
        CodeEntry::Push => t("Connect as before, then approve the request on your phone.").html(),
        CodeEntry::AfterName(example) => typed(t("Enter your user name, a comma and your current code:"), example),
        CodeEntry::WithPassword(example) => typed(
            t("Enter your password and your current code in the same field:"),
            example,
        ),
    };
    let request = instruction
        .keyword
        .as_deref()
        .map(|word| t("To get a code, first sign in with “{word}” in place of the code.").with("word", word));
    let title = name(&instruction.client).within("enrol-why");
    title.and(how).and(Html::all(request)).within("enrol-instruction")
}
