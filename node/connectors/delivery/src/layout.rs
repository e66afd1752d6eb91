//! The HTML part of an email, made from its text, and the footer of both parts.
//!
//! Templates are plain text, so neither they nor the values in them can add markup. The HTML loads nothing: the logo is
//! attached. It uses tables and inline styles, because many email programs support nothing else.

use zeroize::Zeroizing;

use crate::escape;

/// The Content-ID of the attached logo.
pub(crate) const LOGO_ID: &str = "logo@quorate";

/// The accent colour of the web pages, unless the organisation has its own.
const ACCENT: [u8; 3] = [0x3b, 0x4b, 0xd8];
const FONT: &str = "font-family:-apple-system,Segoe UI,Roboto,Helvetica,Arial,sans-serif;word-break:break-word";
const TABLE: &str = r#"role="presentation" cellpadding="0" cellspacing="0""#;

/// What an email shows besides its text. It contains the code or link, so it has no `Debug`.
#[derive(Default)]
pub struct Layout {
    /// The language of the text.
    pub language: String,
    /// The name of the organisation; may be empty.
    pub organisation: String,
    /// The logo of the organisation.
    pub logo: Option<Logo>,
    /// The colour of the button and of links.
    pub accent: Option<[u8; 3]>,
    /// The sentence that says how to reach the helpdesk; may be empty.
    pub contact: String,
    /// The code or link that the email is about. It stands out where it is a paragraph of its own.
    pub highlight: Zeroizing<String>,
    /// The label of the button, if the highlight is a link.
    pub button: Option<String>,
    /// What operators wrote. Apart from the highlight, only URLs that appear here or in the contact become links.
    pub trusted: String,
}

/// An image file.
pub struct Logo {
    /// Such as `image/png`.
    pub media_type: &'static str,
    /// The bytes of the file.
    pub content: Vec<u8>,
}

impl Logo {
    pub(crate) fn file_name(&self) -> String {
        self.media_type.replace("image/", "logo.")
    }
}

impl Layout {
    /// The text part: the text with the footer as its signature.
    #[must_use]
    pub fn text(&self, text: &str) -> Zeroizing<String> {
        Zeroizing::new(match self.footer() {
            footer if footer.is_empty() => text.to_owned(),
            footer => format!("{}\n\n-- \n{footer}\n", text.trim_end()),
        })
    }

    /// The HTML part. It shows the logo only if the gateway attaches it.
    #[must_use]
    pub fn html(&self, subject: &str, text: &str, attaches_logo: bool) -> Zeroizing<String> {
        let lines = Vec::from_iter(text.lines().map(str::trim));
        let paragraphs = lines.split(|line| line.is_empty()).filter(|lines| !lines.is_empty());
        let body = Zeroizing::new(String::from_iter(paragraphs.map(|lines| self.paragraph(lines))));
        Zeroizing::new(format!(
            include_str!("layout.html"),
            language = escaped(&self.language),
            title = escaped(subject),
            header = self.header(attaches_logo),
            heading = self.lines([subject]),
            body = *body,
            footer = self.lines(self.footer().lines()),
            accent = self.accent(),
            font = FONT,
            table = TABLE,
        ))
    }

    fn header(&self, attaches_logo: bool) -> String {
        let name = escaped(&self.organisation);
        let style = "max-width:240px;object-fit:contain;vertical-align:middle;margin-right:8px";
        match self.logo.is_some() && attaches_logo {
            true => format!(r#"<img src="cid:{LOGO_ID}" alt="" height="40" style="{style}"> {name}"#),
            false => name,
        }
    }

    fn footer(&self) -> String {
        format!("{}\n{}", self.organisation, self.contact).trim().to_owned()
    }

    fn paragraph(&self, lines: &[&str]) -> String {
        let content = self.lines(lines.iter().copied());
        let (before, style) = match &self.button {
            _ if lines != [self.highlight.as_str()] => (String::new(), ""),
            // The address stays visible, so that the reader can see where the button leads.
            Some(label) => (self.link_button(label), "font-size:13px;word-break:break-all"),
            None => (
                String::new(),
                "padding:16px;background:#f3f4f7;border-radius:8px;text-align:center;letter-spacing:4px;\
                 font:bold 28px Menlo,Consolas,monospace",
            ),
        };
        format!("{before}<p style=\"margin:0 0 16px;{style}\">{content}</p>\n")
    }

    fn link_button(&self, label: &str) -> String {
        let (accent, link, label) = (self.accent(), escaped(&self.highlight), escaped(label));
        format!(
            "<table {TABLE} style=\"margin:0 0 12px\"><tr>\
             <td style=\"background:{accent};border-radius:8px;mso-padding-alt:12px 24px\">\
             <a href=\"{link}\" style=\"display:block;padding:12px 24px;color:#ffffff;font-weight:bold;\
             text-decoration:none\">{label}</a></td></tr></table>\n"
        )
    }

    fn lines<'a>(&self, lines: impl IntoIterator<Item = &'a str>) -> String {
        let line = |line: &str| Vec::from_iter(line.split(' ').map(|word| self.word(word))).join(" ");
        Vec::from_iter(lines.into_iter().map(line)).join("<br>\n")
    }

    fn word(&self, word: &str) -> String {
        let bare = without_punctuation(word);
        let (before, after) = word.split_once(bare).unwrap_or_default();
        let [before, shown, after] = [before, bare, after].map(escaped);
        match self.scheme_to_add(bare) {
            Some(scheme) => {
                let accent = self.accent();
                format!(r#"{before}<a href="{scheme}{shown}" style="color:{accent}">{shown}</a>{after}"#)
            }
            // Email programs make a link of anything that looks like an address, unless it is already in an anchor.
            None if bare.contains(['.', '@', '/']) => format!("{before}<a>{shown}</a>{after}"),
            None => escaped(word),
        }
    }

    /// What makes a URL of this word; none if the word must not be a link.
    fn scheme_to_add(&self, word: &str) -> Option<&'static str> {
        let sources = [&self.trusted, &self.contact, &*self.highlight].into_iter();
        let scheme = match word {
            url if url.starts_with("https://") || url.starts_with("http://") => "",
            address if address.contains('@') => "mailto:",
            _ => return None,
        };
        let mut trusted = sources.flat_map(|source| source.split_whitespace());
        trusted.any(|it| without_punctuation(it) == word).then_some(scheme)
    }

    fn accent(&self) -> String {
        let [red, green, blue] = self.accent.unwrap_or(ACCENT);
        format!("#{red:02x}{green:02x}{blue:02x}")
    }
}

fn without_punctuation(word: &str) -> &str {
    word.trim_matches(['.', ',', ';', ':', '!', '?', '(', ')', '<', '>', '"'])
}

/// Older versions of Outlook do not know `&apos;`.
fn escaped(text: &str) -> String {
    let mut html = String::new();
    escape::xml(text, &mut html);
    html.replace("&apos;", "&#39;")
}
