//! `quorate text`: the texts of messages to users.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use quorate_api::{FieldProblem, MessageText, PreviewText, SetDefaultLanguage, SetText, TextPreview, endpoints};

use crate::{
    Context,
    api::{Api, Connection},
    confirm::Confirm,
    exit::{Done, Failure},
    listing::Listing,
    output::{Table, facts, remark},
    terminal,
};

const CUT_CHARS: usize = 60;

/// Manage message templates: the wording of messages to users, by channel and language
#[derive(Debug, Args)]
#[command(after_help = "\
Placeholders: {code} or <%TOKEN%>, {code_spoken} (digit by digit, for calls),
{user}, {application}, {client}, {minutes}. Every template for a code must contain
a placeholder for it. `text preview` lists the placeholders of other templates.

Examples:
  quorate text list --all-purposes
  quorate text preview email.invitation en
  quorate text set sms de --text 'Ihr Code ist <%TOKEN%>.'
  quorate text set email de --subject 'Ihr Code' --file email.txt
  quorate text preview sms de --text 'Ihr Code: {code} 🔑'  # preview a draft
  quorate text delete sms de          # restores the built-in template
  quorate text default de             # sets the fallback language
  quorate user set alice --language de")]
pub struct TextCommand {
    #[command(flatten)]
    at: Connection,
    #[command(subcommand)]
    action: Action,
}

#[derive(Debug, Subcommand)]
enum Action {
    /// List the built-in and custom templates for login codes
    List {
        /// Also list the templates for invitations, links and notifications
        #[arg(long)]
        all_purposes: bool,
        #[command(flatten)]
        listing: Listing,
    },
    /// Show a template with its placeholders
    Show {
        #[command(flatten)]
        which: TextKey,
    },
    /// Set the text or subject of a template. All nodes use it from the next message on
    Set {
        #[command(flatten)]
        which: TextKey,
        #[command(flatten)]
        content: Content,
    },
    /// Delete a custom template, so that the built-in one is used again
    #[command(alias = "remove")]
    Delete {
        #[command(flatten)]
        which: TextKey,
        #[command(flatten)]
        confirm: Confirm,
    },
    /// Preview a message with sample values, and show its length. Without --text or --file, previews the current
    /// template
    Preview {
        #[command(flatten)]
        which: TextKey,
        #[command(flatten)]
        content: Content,
    },
    /// Show or set the fallback language, for users whose own language has no template
    Default {
        /// Language tag, such as de or pt-BR; if omitted, the current one is shown
        language: Option<String>,
    },
}

#[derive(Debug, Args)]
struct TextKey {
    /// sms, email or voice for login codes, or a channel with a purpose, such as email.invitation
    channel: String,
    /// Language tag, such as de or pt-BR
    language: String,
}

#[derive(Debug, Args)]
struct Content {
    /// Text of the message
    #[arg(long, conflicts_with = "file")]
    text: Option<String>,
    /// File with the text; - for standard input
    #[arg(long, value_name = "FILE")]
    file: Option<PathBuf>,
    /// Subject of an email
    #[arg(long, default_value = "", hide_default_value = true)]
    subject: String,
}

impl TextCommand {
    pub async fn perform(self, context: &Context) -> Done {
        let api = self.at.api(context)?;
        match self.action {
            Action::List { all_purposes, listing } => {
                let endpoint = if all_purposes {
                    endpoints::LIST_ALL_TEXTS
                } else {
                    endpoints::LIST_TEXTS
                };
                listing.show(&api, endpoint, &[], table).await?;
            }
            Action::Show { which } => {
                let shown = api.ask(endpoints::SHOW_TEXT, &which.names()).await?;
                context.format.show(&shown, text);
            }
            Action::Set { which, content } => {
                let set = set(&api, &which, content).await?;
                warn(&set.warnings);
                context.format.show(&set, text);
            }
            Action::Delete { which, confirm } => {
                let TextKey { channel, language } = &which;
                confirm.ask(&format!("The template for {channel} in {language} will be removed."))?;
                api.order(endpoints::REMOVE_TEXT, &which.names()).await?;
                context.done(format!("Removed the template for {channel} in {language}."));
            }
            Action::Preview { which, content } => {
                let preview = PreviewText {
                    text: content.read()?,
                    subject: content.subject,
                    channel: which.channel,
                    language: which.language,
                };
                let shown = api.tell(endpoints::PREVIEW_TEXT, &[], &preview).await?;
                warn(&shown.warnings);
                context.format.show(&shown, preview_text);
            }
            Action::Default { language } => {
                let shown = match language {
                    None => api.ask(endpoints::SHOW_DEFAULT_LANGUAGE, &[]).await?,
                    Some(language) => {
                        let set = SetDefaultLanguage { language };
                        api.tell(endpoints::SET_DEFAULT_LANGUAGE, &[], &set).await?
                    }
                };
                context.format.show(&shown, |shown| shown.language.clone());
            }
        }
        Ok(())
    }
}

/// Sets a template, and keeps the text or subject that was not given.
async fn set(api: &Api, which: &TextKey, content: Content) -> Done<MessageText> {
    let (mut api, mut text, mut subject) = (api.clone(), content.read()?, content.subject);
    let lacks_text = text.is_none() && !subject.is_empty();
    let lacks_subject = text.is_some() && subject.is_empty() && which.channel.starts_with("email");
    if (lacks_text || lacks_subject)
        && let Ok(current) = api.ask(endpoints::SHOW_TEXT, &which.names()).await
    {
        text.get_or_insert(current.text);
        if lacks_subject {
            subject = current.subject;
        }
        // A built-in text has revision 0, which requires that there is still no other.
        api = api.at_revision(current.revision);
    }
    let text = text.ok_or_else(|| Failure::refused("the text is missing").advise("use --text or --file"))?;
    api.tell(endpoints::SET_TEXT, &which.names(), &SetText { subject, text })
        .await
}

impl TextKey {
    fn names(&self) -> [&str; 2] {
        [&self.channel, &self.language]
    }
}

impl Content {
    /// The given text. The line break at the end of a file is not part of it.
    fn read(&self) -> Done<Option<String>> {
        let Some(file) = &self.file else {
            return Ok(self.text.clone());
        };
        let text = terminal::text_from(file)?;
        Ok(Some(text.trim_end_matches(['\r', '\n']).to_owned()))
    }
}

fn warn(warnings: &[FieldProblem]) {
    for warning in warnings {
        remark(format!("warning: {} {}", warning.field, warning.problem));
    }
}

fn table(texts: &[MessageText]) -> String {
    Table::of(texts)
        .column("CHANNEL", MessageText::name)
        .column("LANGUAGE", |text| &text.language)
        .column("SOURCE", from)
        .column("TEXT", |text| cut(&text.text))
        .render("No message templates.")
}

fn from(text: &MessageText) -> &'static str {
    if text.built_in { "built-in" } else { "operator" }
}

/// The text on one line, shortened.
fn cut(text: &str) -> String {
    let line = text.split_whitespace().collect::<Vec<_>>().join(" ");
    match line.char_indices().nth(CUT_CHARS) {
        None => line,
        Some((end, _)) => format!("{}…", &line[..end]),
    }
}

fn text(text: &MessageText) -> String {
    let mut lines = vec![
        ("channel", text.name()),
        ("language", text.language.clone()),
        ("source", from(text).to_owned()),
    ];
    if !text.subject.is_empty() {
        lines.push(("subject", text.subject.clone()));
    }
    format!("{}\n\n{}", facts(&lines), text.text)
}

fn preview_text(preview: &TextPreview) -> String {
    let mut lines = vec![("language", preview.language.clone())];
    if !preview.subject.is_empty() {
        lines.push(("subject", preview.subject.clone()));
    }
    if let Some(segments) = &preview.segments {
        let why = segments
            .odd_one
            .map(|odd_one| format!(", because {odd_one:?} is not in the GSM alphabet"));
        lines.push(("messages", format!("{}{}", segments.count, why.unwrap_or_default())));
    }
    if preview.channel.contains('.') {
        lines.push(("placeholders", format!("{{{}}}", preview.placeholders.join("} {"))));
    }
    format!("{}\n\n{}", facts(&lines), preview.text)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_text_is_one_line_of_a_list() {
        assert_eq!(cut("Hello,\n\n  {code}\n"), "Hello, {code}");
        assert_eq!(cut(&"ş".repeat(61)), format!("{}…", "ş".repeat(60)));
    }
}
