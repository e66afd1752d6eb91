//! The products from which a new client starts: the device presets, the SAML templates and the manual's recipes.

use quorate_app::federation::SamlTemplate;
use quorate_devices::PRESETS;
use quorate_message::manual;
use strum::IntoEnumIterator;

use super::{CLIENTS, wifi};
use crate::objects::CATALOGUE;
use crate::prelude::*;

/// The name, the section of `recipes.md`, and the path of the redirect URI of each product that uses OpenID Connect.
const OIDC_RECIPES: [(&str, &str, &str); 7] = [
    (
        "Django",
        "django-with-mozilla-django-oidc",
        "app.example.org/oidc/callback/",
    ),
    ("Gitea", "gitea", "git.example.org/user/oauth2/quorate/callback"),
    ("JupyterHub", "jupyterhub", "hub.example.org/hub/oauth_callback"),
    ("Nomad", "nomad", "nomad.example.org/ui/settings/tokens"),
    (
        "Roundcube",
        "roundcube-and-dovecot",
        "mail.example.org/index.php/login/oauth",
    ),
    ("Synapse", "synapse", "matrix.example.org/_synapse/client/oidc/callback"),
    ("Vault", "vault", "vault.example.org/ui/vault/auth/oidc/oidc/callback"),
];

pub(super) struct Product {
    id: String,
    name: Text,
    /// The value of the form's field `protocol`; empty for RADIUS.
    pub(super) protocol: &'static str,
    pub(super) basis: Basis,
    /// Its page in the manual, below `connect`.
    page: String,
}

/// What a product decides in the form.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Basis {
    /// The ID of a device preset, or [`wifi::OTHER_CONTROLLER`].
    Preset(&'static str),
    Template(SamlTemplate),
    /// An example of the redirect URI, without its scheme.
    Recipe(&'static str),
    /// Only the protocol.
    Other,
}

#[derive(Template)]
#[template(path = "pages/clients/catalogue.html")]
struct Catalogue {
    sought: String,
    sections: Vec<(Text, Vec<Product>)>,
}

pub(super) async fn show(visit: Visit) -> Outcome {
    let sought = visit.query.get("product").trim().to_owned();
    let matches = |product: &Product| {
        let words = format!(
            "{} {} {}",
            product.name.read_by(&visit.reader),
            product.id,
            product.kind().read_by(&visit.reader)
        );
        let words = words.to_lowercase().replace('-', "");
        sought
            .to_lowercase()
            .replace('-', "")
            .split_whitespace()
            .all(|word| words.contains(word))
    };
    let (others, mut named): (Vec<_>, Vec<_>) = all().into_iter().partition(|it| it.basis == Basis::Other);
    named.retain(matches);
    named.sort_by_cached_key(|it| it.name.read_by(&visit.reader).to_lowercase());
    let sections = vec![(t("Products"), named), (t("Any other product"), others)];
    let page = Page::new(&CLIENTS.titles.add).under(&CLIENTS.titles.list, "/clients");
    visit.show(page.part(Html::of(Catalogue { sought, sections })))
}

/// The product that the visitor has chosen for a new client.
pub(super) fn chosen(visit: &Visit) -> Option<Product> {
    let id = visit.form.filled("product").or(visit.query.filled("product"))?;
    all().into_iter().find(|product| product.id == id)
}

/// The start of the form for a new client: what it is for, and the way back to the catalogue.
pub(super) fn heading(product: Option<&Product>, protocol: Text) -> Vec<Field> {
    let name = product.map_or(protocol, |it| it.name.clone());
    let line = name
        .within("catalogue-chosen")
        .and(Link::new(t("Choose another product"), CATALOGUE));
    let hidden = product.map(|it| Field::hidden("product", &it.id));
    std::iter::once(Field::part(line.within("row"))).chain(hidden).collect()
}

/// The link to the instructions for the product of a client that was just added.
pub(super) fn instructions(visit: &Visit) -> Html {
    Html::all(chosen(visit).map(|product| {
        let address = manual::path_of(&format!("docs/guide/connect/{}", product.page)).unwrap_or_default();
        let label = t("Instructions in the manual: {name}").with("name", product.name);
        Link::new(label, address).class("button").within("row")
    }))
}

impl Product {
    fn new(id: impl ToString, name: Text, protocol: &'static str, basis: Basis, page: impl ToString) -> Self {
        Self {
            id: id.to_string(),
            name,
            protocol,
            basis,
            page: page.to_string(),
        }
    }

    fn address(&self) -> String {
        Values::default().with("product", &self.id).at("/clients/new")
    }

    /// How it connects.
    fn kind(&self) -> Text {
        let is_wifi = |id| quorate_devices::preset(id).is_none_or(|it| it.device_type == "wireless");
        match self.basis {
            Basis::Preset(id) if is_wifi(id) => "Wi-Fi".text(),
            Basis::Preset(_) => "RADIUS".text(),
            Basis::Template(_) => "SAML".text(),
            Basis::Recipe(_) => "OpenID Connect".text(),
            Basis::Other => "".text(),
        }
    }
}

fn all() -> Vec<Product> {
    let presets = PRESETS.iter().map(|it| {
        Product::new(
            it.id,
            it.title.text(),
            "",
            Basis::Preset(it.id),
            format!("devices/{}.md", it.id),
        )
    });
    let templates = SamlTemplate::iter().map(|it| {
        let id = it.into_str().replace('_', "-");
        Product::new(
            format!("saml-{id}"),
            it.product().text(),
            "saml",
            Basis::Template(it),
            format!("saml/{id}.md"),
        )
    });
    let recipes = OIDC_RECIPES.map(|(name, section, uri)| {
        Product::new(
            name.to_lowercase(),
            name.text(),
            "oidc",
            Basis::Recipe(uri),
            format!("recipes.md#{section}"),
        )
    });
    let wifi = Product::new(
        "wi-fi",
        t("Other Wi-Fi controller"),
        "",
        Basis::Preset(wifi::OTHER_CONTROLLER),
        "wifi.md",
    );
    let others = [
        ("radius", t("Other RADIUS device or API"), "", "clients.md"),
        ("oidc", "OpenID Connect".text(), "oidc", "openid-connect.md"),
        ("saml", "SAML".text(), "saml", "saml/README.md"),
        ("entra", "Microsoft Entra ID".text(), "entra", "entra.md"),
        ("duo", t("Duo plugin"), "duo", "second-factor-only.md"),
        ("ldap", "LDAP".text(), "ldap", "ldap-front-end.md"),
        ("machines", t("Windows or AD FS"), "machines", "machines.md"),
        ("login", t("Login page"), "login", "login-page.md"),
    ];
    let others = others.map(|(id, name, protocol, page)| Product::new(id, name, protocol, Basis::Other, page));
    presets
        .chain(templates)
        .chain(recipes)
        .chain([wifi])
        .chain(others)
        .collect()
}

#[cfg(test)]
mod tests {
    #[test]
    fn every_product_has_its_instructions() {
        for product in super::all() {
            let (file, section) = product.page.split_once('#').unwrap_or((&product.page, ""));
            let path = format!("{}/../../../docs/guide/connect/{file}", env!("CARGO_MANIFEST_DIR"));
            let text = std::fs::read_to_string(&path)
                .expect(&path)
                .to_lowercase()
                .replace(' ', "-");
            assert!(text.contains(&format!("#-{section}")), "{}", product.page);
        }
    }
}
