//! The texts of messages, each with a preview of what a person would get.

use quorate_api::{MessageText, PreviewText, TextPreview};
use quorate_ui::text::Language;
use quorate_ui::trouble;

use crate::pages::gateways;
use crate::prelude::*;

const PLACEHOLDERS: &str = "{code} {code_spoken} {user} {application} {client} {minutes}";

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
struct Another;

#[derive(Template)]
#[template(path = "pages/texts/preview.html")]
struct Preview {
    address: String,
    message: Option<TextPreview>,
    notices: Html,
}

fn language(tag: &str) -> Text {
    Language::of_tag(tag).map_or(tag, |language| language.name()).text()
}

fn address(verb: &str, channel: &str, language: &str) -> String {
    let query = Values::default().with("channel", channel).with("language", language);
    query.at(&format!("/texts/{verb}"))
}

/// All texts, and the choice of the default language.
async fn list(visit: Visit) -> Outcome {
    let texts = visit.api(LIST_TEXTS).all().await?;
    let default = visit.api(SHOW_DEFAULT_LANGUAGE).call().await?;
    let tags = std::collections::BTreeSet::from_iter(texts.iter().map(|text| &text.language));
    let languages = tags.into_iter().map(|tag| (tag, language(tag)));
    let field = Field::choice("language", t("Language"), languages);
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
    let another = may.then(|| Card::new(t("Another language")).part(Html::of(Another)));
    let channels = gateways::channels().map(|(channel, title)| {
        let rows = texts.iter().filter(|text| text.channel == channel).map(row);
        Card::new(title).part(Table::new([t("Language"), t("Text"), t("Source")], rows))
    });
    let page =
        Page::new(t("Message templates")).lead(t("The messages that users read or hear when they are sent a code."));
    let settings = default.html().and(Html::all(another)).within("columns");
    visit.show(page.part(settings).part(Html::all(channels)))
}

fn row(text: &MessageText) -> [Html; 3] {
    let link = Link::new(language(&text.language), address("edit", &text.channel, &text.language)).class("whole");
    let origin = match text.built_in {
        true => Badge(Tone::Neutral, t("Built-in")),
        false => Badge(Tone::Good, t("Custom")),
    };
    let has_subject = !text.subject.is_empty();
    cells![link, if has_subject { &text.subject } else { &text.text }, origin]
}

/// The text that the address names.
struct Chosen<'a> {
    visit: &'a Visit,
    channel: &'a str,
    tag: &'a str,
    /// `None` for a language that has no text yet.
    current: Option<MessageText>,
}

impl<'a> Chosen<'a> {
    async fn by(visit: &'a Visit) -> Result<Self, Refused> {
        let (channel, tag) = (visit.query.get("channel"), visit.query.get("language").trim());
        let current = match visit.api(SHOW_TEXT).at(channel).at(tag).call().await {
            Err(refused) if refused.kind == ProblemKind::NotFound && !tag.is_empty() => None,
            found => Some(found?),
        };
        Ok(Self {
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
        let subject = (self.channel == "email").then(|| Field::line("subject", t("Subject")).required());
        let text = Field::area("text", t("Text"))
            .required()
            .hint(t("Placeholders: {list}").with("list", PLACEHOLDERS));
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
        Html::of(Preview {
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
        let title = Text::Joined(vec![gateways::channel(self.channel), language(self.tag)], " · ");
        let page = Page::new(title).under(t("Message templates"), "/texts");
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
