//! The texts of messages, each with a preview of what a user would get.

mod names;

use quorate_api::{MessageText, PreviewText, TextPreview};
use quorate_ui::trouble;

use self::names::TemplateName;
use crate::languages;
use crate::pages::gateways;
use crate::prelude::*;

pub(super) fn routes(routes: Routes) -> Routes {
    let (read, manage) = (Permission::ReadConfiguration, Permission::ManageGateways);
    routes
        .page("/texts", read, list)
        .change("/texts", manage, list)
        .page("/texts/edit", read, edit)
        .change("/texts/edit", manage, save)
        .ask("/texts/preview", read, edit)
        .change("/texts/remove", manage, remove)
}

#[derive(Template)]
#[template(path = "pages/texts/another.html")]
struct Another {
    languages: Vec<(String, Text)>,
}

#[derive(Template)]
#[template(path = "pages/texts/preview.html")]
struct Preview {
    address: String,
    message: Option<TextPreview>,
    /// The HTML part, as `email-preview.js` expects it.
    email: Option<String>,
    notices: Html,
}

fn address(verb: &str, channel: &str, language: &str) -> String {
    let query = Values::default().with("channel", channel).with("language", language);
    query.at(&format!("/texts/{verb}"))
}

pub(super) fn default_language_field(tags: Vec<&str>) -> Field {
    let languages = tags.into_iter().map(|tag| (tag, languages::name(tag)));
    Field::choice("language", t("Message language"), languages)
}

/// All texts, and the choice of the default language.
async fn list(visit: Visit) -> Outcome {
    let texts = visit.api(LIST_ALL_TEXTS).all().await?;
    let default = visit.api(SHOW_DEFAULT_LANGUAGE).call().await?;
    let tags = std::collections::BTreeSet::from_iter(texts.iter().map(|text| &text.language));
    let field = default_language_field(tags.into_iter().map(String::as_str).collect());
    let may = visit.may(Permission::ManageGateways);
    let mut form = Form::new(&visit, "/texts", t("Save"), vec![field])
        .showing(&default)
        .editable(may);
    if visit.is_post {
        match visit.api(SET_DEFAULT_LANGUAGE).on_form_terms().form(&form).await {
            Ok(_) => return visit.done("/texts", t("Saved.")),
            Err(refused) => form = form.refused_beside(&refused, &default),
        }
    }
    let default = Card::new(t("Default language"))
        .lead(t("Used when there is no template in the user’s language."))
        .part(form);
    let languages = languages::with_templates(&visit);
    let another = may.then(|| Card::new(t("Another language")).part(Html::of(Another { languages })));
    let channels = gateways::channels().map(|(channel, title)| {
        let names = TemplateName::all().filter(|it| it.channel == channel);
        let rows = names.map(|name| row(&name, &texts));
        Card::new(title).part(Table::new([t("Message"), t("Language")], rows))
    });
    let page = Page::new(t("Message templates")).lead(t(
        "The codes, invitations and notifications that users receive. Choose a language to edit or preview one.",
    ));
    let settings = default.html().and(Html::all(another)).within("columns");
    visit.show(page.action(branding(&visit)).part(Html::all(channels)).part(settings))
}

fn row(name: &TemplateName, texts: &[MessageText]) -> [Html; 2] {
    let links = texts.iter().filter(|text| text.name() == name.key).map(|text| {
        let link = Link::new(
            languages::name(&text.language),
            address("edit", &name.key, &text.language),
        );
        let custom = (!text.built_in).then(|| Badge(Tone::Good, t("Custom")));
        link.html().and(Html::all(custom)).within("template-language")
    });
    cells![name.purpose(), Html::all(links).within("template-languages")]
}

fn branding(visit: &Visit) -> Html {
    let link = Link::new(t("Change name, logo and contact"), "/appearance").class("button");
    Html::all(visit.may(Permission::ManagePolicy).then_some(link))
}

/// The page's Content-Security-Policy forbids style attributes, so a script applies them. Quotation marks in the text
/// are escaped, so only the layout's own attributes match.
fn for_script(visit: &Visit, html: &str) -> String {
    let logo = format!("\"{}\"", visit.logo_address());
    html.replace(" style=\"", " data-style=\"")
        .replace("\"cid:logo@quorate\"", &logo)
}

/// The text that the address names.
struct Chosen<'a> {
    visit: &'a Visit,
    channel: &'a str,
    tag: &'a str,
    /// `None` for a language that has no text yet.
    current: Option<MessageText>,
    placeholders: Vec<String>,
}

impl<'a> Chosen<'a> {
    async fn by(visit: &'a Visit) -> Result<Self, Refused> {
        let channel = visit.query.get("channel");
        let tag = match visit.query.get("unlisted").trim() {
            "" => visit.query.get("language").trim(),
            unlisted => unlisted,
        };
        let current = match visit.api(SHOW_TEXT).at(channel).at(tag).call().await {
            Err(refused) if refused.kind == ProblemKind::NotFound && !tag.is_empty() => None,
            found => Some(found?),
        };
        let sample = PreviewText {
            channel: channel.to_owned(),
            ..PreviewText::default()
        };
        Ok(Self {
            placeholders: visit.api(PREVIEW_TEXT).send(&sample).await?.placeholders,
            visit,
            channel,
            tag,
            current,
        })
    }

    fn address(&self, verb: &str) -> String {
        address(verb, self.channel, self.tag)
    }

    fn form(&self) -> Form {
        let subject = self
            .channel
            .starts_with("email")
            .then(|| Field::line("subject", t("Subject")).required());
        let text = Field::area("text", t("Text"))
            .required()
            .hint(t("Placeholders: {list}").with("list", format!("{{{}}}", self.placeholders.join("} {"))));
        let fields = subject.into_iter().chain([text]).collect();
        Form::new(self.visit, self.address("edit"), t("Save"), fields)
            .showing(&self.current)
            .button(t("Preview"), self.address("preview"))
            .editable(self.visit.may(Permission::ManageGateways))
    }

    async fn preview(&self) -> Html {
        let typed = &self.visit.form;
        let draft = PreviewText {
            channel: self.channel.to_owned(),
            language: self.tag.to_owned(),
            subject: typed.get("subject").to_owned(),
            text: self.visit.is_post.then(|| typed.get("text").replace("\r\n", "\n")),
        };
        let message = self.visit.api(PREVIEW_TEXT).send(&draft).await;
        let warning = |one| Notice::warning(trouble::about(t("Text"), one));
        let notices = match &message {
            Ok(message) => Html::all(message.warnings.iter().map(warning)),
            Err(refused) => self.form().complaints(refused),
        };
        let html = message.as_ref().ok().and_then(|message| message.html.as_ref());
        Html::of(Preview {
            email: html.map(|html| for_script(self.visit, html)),
            address: self.address("preview"),
            message: message.ok(),
            notices,
        })
    }

    async fn show(&self, form: Form) -> Outcome {
        let may = self.visit.may(Permission::ManageGateways);
        let remove = self.current.as_ref().filter(|text| may && !text.built_in).map(|text| {
            let action = Action::new(t("Delete"), self.address("remove")).with("revision", text.revision);
            let question = t("Delete your template? A built-in template will be used instead.");
            action.class("danger").confirmed(question)
        });
        let preview = Card::new(t("Preview")).part(self.preview().await);
        let name = TemplateName::all()
            .find(|it| it.key == self.channel)
            .map(|it| it.title());
        let title = Text::Joined(name.into_iter().chain([languages::name(self.tag)]).collect(), " · ");
        let page = Page::new(title)
            .under(t("Message templates"), "/texts")
            .script("email-preview.js");
        let columns = form.within("card").and(preview).within("columns");
        self.visit.show(page.action(Html::all(remove)).part(columns))
    }
}

async fn edit(visit: Visit) -> Outcome {
    let text = Chosen::by(&visit).await?;
    match visit.is_live() {
        true => visit.fragment(text.preview().await),
        false => text.show(text.form()).await,
    }
}

async fn save(visit: Visit) -> Outcome {
    let text = Chosen::by(&visit).await?;
    let form = text.form();
    let call = visit.api(SET_TEXT).at(text.channel).at(text.tag);
    match call.on_form_terms().form(&form).await {
        Ok(_) => visit.done(&text.address("edit"), t("Saved.")),
        Err(refused) => text.show(form.refused_beside(&refused, &text.current)).await,
    }
}

async fn remove(visit: Visit) -> Outcome {
    let text = Chosen::by(&visit).await?;
    let call = visit.api(REMOVE_TEXT).at(text.channel).at(text.tag);
    call.on_form_terms().call().await?;
    visit.done("/texts", t("Your template was deleted."))
}
