//! Machine tokens: creating one with its installation command, and revoking those that are still valid.

use quorate_api::{CreatedMachineToken, limits};

use crate::machines::PATH;
use crate::prelude::*;

const ENROL: &str = "/machines/enrol";
const REVOKE: &str = "/machines/revoke-token";

pub(super) fn routes(routes: Routes) -> Routes {
    routes
        .page(ENROL, Permission::ManageClients, create)
        .dangerous(ENROL, Permission::ManageClients, create)
        .change(REVOKE, Permission::ManageClients, revoke)
}

/// The button that leads to the form, in which `client` is selected unless it is empty.
pub(crate) fn enrol_link(visit: &Visit, client: &str) -> Html {
    let link = Link::new(t("Enrol machines"), Values::default().with("client", client).at(ENROL));
    link.class("button primary")
        .only_if(visit.may(Permission::ManageClients))
}

pub(super) async fn card(visit: &Visit) -> Result<Html, Refused> {
    let mut tokens = visit.api(LIST_MACHINE_TOKENS).all().await?;
    tokens.retain(|token| token.uses_left > 0 && token.expires_ms > visit.reader.now_ms);
    let rows = tokens.iter().map(|token| {
        let question = t("Revoke this machine token? Enrolled machines will keep working.");
        let revoke = Action::new(t("Revoke token"), REVOKE)
            .with("id", &token.id)
            .confirmed(question);
        cells![
            &token.id,
            &token.client,
            token.uses_left,
            Text::Time(token.expires_ms),
            revoke.class("small")
        ]
    });
    let mut columns = vec![t("Machine token"), t("Client"), t("Uses left"), t("Valid until")];
    columns.extend(visit.may(Permission::ManageClients).then_some(t("Actions")));
    let card = Card::new(t("Valid machine tokens")).part(Table::new(columns, rows));
    Ok(card.only_if(!tokens.is_empty()))
}

async fn create(visit: Visit) -> Outcome {
    let page = Page::new(t("Enrol machines")).under(t("Machines"), PATH);
    let clients = super::client_names(&visit);
    if clients.is_empty() {
        let why = Notice::warning(t("Machines need a client, which defines the factors for their logons."));
        return visit.show(page.part(why.part(Link::new(t("Add a client"), "/clients/new?protocol=machines"))));
    }
    let form = form(&visit, &clients);
    if !visit.is_post {
        return visit.show(page.part(form));
    }
    match visit.api(CREATE_MACHINE_TOKEN).form(&form).await {
        Ok(created) => visit.show(with_instructions(page, &created)),
        Err(refused) => visit.show(page.part(form.refused(&refused))),
    }
}

fn form(visit: &Visit, clients: &[String]) -> Form {
    let selected = visit.query.filled("client").or(clients.first().map(String::as_str));
    let fields = vec![
        Field::choice("client", t("Client"), clients.iter().map(|name| (name, name.text()))).initially(selected),
        Field::number("uses", t("Number of machines"))
            .initially(1)
            .by_default(1),
        Field::duration("lifetime_s", t("Valid for"))
            .initially(limits::MACHINE_TOKEN_LIFETIME_S)
            .by_default(limits::MACHINE_TOKEN_LIFETIME_S),
        Field::entries("servers", t("Servers"))
            .example("https://mfa.example.org")
            .hint(t("One URL per line. Leave empty to use the addresses of all nodes.")),
    ];
    Form::new(visit, ENROL, t("Create a machine token"), fields)
}

fn with_instructions(page: Page, created: &CreatedMachineToken) -> Page {
    let lead = t("The machine token is shown only once. It is valid until {time}.");
    let command = Shown::new(t("Run as an administrator on each machine"), created.command.expose());
    let values = Card::new(t("AD FS and deployment tools"))
        .part(Shown::new(t("Servers"), &created.servers.join(",")))
        .part(Shown::new(t("Machine token"), created.token.expose()));
    page.lead(lead.with("time", Text::Time(created.machine_token.expires_ms)))
        .part(Card::new("Windows").part(command))
        .part(values)
}

async fn revoke(visit: Visit) -> Outcome {
    visit.api(REVOKE_MACHINE_TOKEN).at(visit.form.get("id")).call().await?;
    visit.done(PATH, t("Machine token revoked"))
}
