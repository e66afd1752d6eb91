//! The texts of messages: the built-in ones in several languages, and those that operators set.

pub mod address_notices;
mod invitations;
pub mod links;
pub mod new_places;
pub mod resets;

use quorate_app::{CustomTemplates, FieldError, Preview, WrittenText};
use quorate_delivery::{Channel, MessageTemplate, PLACEHOLDERS, Problem, Rendered, SAMPLE, Texts};
use quorate_message::msg;
use zeroize::Zeroizing;

use crate::gateways::{core_channel, delivery_channel, listed};

/// Language; text for SMS; text for calls; subject and text for mail. An SMS has to fit into a single message: 160
/// characters of the GSM alphabet, or 70 characters otherwise.
const SHIPPED: [(&str, &str, &str, &str, &str); 6] = [
    (
        "en",
        "Your login code is {code}. It is valid for {minutes} minutes.",
        "Your login code is {code_spoken}. Again: {code_spoken}.",
        "Your login code",
        "Hello,\n\nUse this code to sign in as {user}:\n\n    {code}\n\n\
         The code is valid for {minutes} minutes and can be used once. If you are not trying to sign in, \
         contact your administrator, because someone else may know your password.\n",
    ),
    (
        "de",
        "Ihr Anmeldecode ist {code}. Er gilt {minutes} Minuten.",
        "Ihr Anmeldecode ist {code_spoken}. Noch einmal: {code_spoken}.",
        "Ihr Anmeldecode",
        "Guten Tag,\n\njemand meldet sich als {user} an. Der Code ist\n\n    {code}\n\n\
         Er gilt {minutes} Minuten, einmal. Wenn Sie das nicht sind, sagen Sie es Ihrer Administration: \
         Ihr Passwort ist vielleicht anderen bekannt.\n",
    ),
    (
        "tr",
        "Giris kodunuz: {code}. {minutes} dakika gecerlidir.",
        "Giriş kodunuz {code_spoken}. Tekrar: {code_spoken}.",
        "Giriş kodunuz",
        "Merhaba,\n\n{user} adıyla giriş yapılıyor. Kod:\n\n    {code}\n\n\
         {minutes} dakika boyunca ve bir kez geçerlidir. Giriş yapan siz değilseniz yöneticinize bildirin: \
         parolanız başkasının elinde olabilir.\n",
    ),
    (
        "fr",
        "Votre code de connexion est {code}. Il est valable {minutes} minutes.",
        "Votre code de connexion est {code_spoken}. Je répète : {code_spoken}.",
        "Votre code de connexion",
        "Bonjour,\n\nune connexion est en cours sous le nom {user}. Le code est\n\n    {code}\n\n\
         Il est valable {minutes} minutes, une seule fois. Si ce n'est pas vous, prévenez votre administrateur : \
         votre mot de passe est peut-être connu d'autrui.\n",
    ),
    (
        "es",
        "Su código de acceso es {code}. Es válido {minutes} minutos.",
        "Su código de acceso es {code_spoken}. Repito: {code_spoken}.",
        "Su código de acceso",
        "Hola:\n\nalguien está iniciando sesión como {user}. El código es\n\n    {code}\n\n\
         Es válido durante {minutes} minutos, una sola vez. Si no es usted, avise a su administrador: \
         es posible que otros conozcan su contraseña.\n",
    ),
    (
        "it",
        "Il suo codice di accesso è {code}. Vale {minutes} minuti.",
        "Il suo codice di accesso è {code_spoken}. Ripeto: {code_spoken}.",
        "Il suo codice di accesso",
        "Buongiorno,\n\nqualcuno sta accedendo come {user}. Il codice è\n\n    {code}\n\n\
         Vale {minutes} minuti, una volta sola. Se non è lei, avvisi l'amministratore: \
         la sua password potrebbe essere nota ad altri.\n",
    ),
];

/// Language; subject and text of mails with a code that an administrator requested. Nobody is logging in then.
const REQUESTED: [(&str, &str, &str); 6] = [
    (
        "en",
        "A code from your administrator",
        "Hello,\n\nAn administrator sent you this code for the account {user}:\n\n    {code}\n\n\
         The code is valid for {minutes} minutes and can be used once. If you did not expect this email, \
         contact your administrator.\n",
    ),
    (
        "de",
        "Ein Code von Ihrer Administration",
        "Guten Tag,\n\nIhre Administration hat Ihnen diesen Code für {user} geschickt:\n\n    {code}\n\n\
         Er gilt {minutes} Minuten, einmal. Wenn Sie ihn nicht erwartet haben, fragen Sie Ihre Administration.\n",
    ),
    (
        "tr",
        "Yöneticinizden bir kod",
        "Merhaba,\n\nyöneticiniz size {user} için bu kodu gönderdi:\n\n    {code}\n\n\
         {minutes} dakika boyunca ve bir kez geçerlidir. Bu kodu beklemiyorsanız yöneticinize sorun.\n",
    ),
    (
        "fr",
        "Un code de votre administrateur",
        "Bonjour,\n\nun administrateur vous a envoyé ce code pour {user} :\n\n    {code}\n\n\
         Il est valable {minutes} minutes, une seule fois. Si vous ne l'attendiez pas, \
         renseignez-vous auprès de votre administrateur.\n",
    ),
    (
        "es",
        "Un código de su administrador",
        "Hola:\n\nun administrador le ha enviado este código para {user}:\n\n    {code}\n\n\
         Es válido durante {minutes} minutos, una sola vez. Si no lo esperaba, pregunte a su administrador.\n",
    ),
    (
        "it",
        "Un codice dal suo amministratore",
        "Buongiorno,\n\nun amministratore le ha inviato questo codice per {user}:\n\n    {code}\n\n\
         Vale {minutes} minuti, una volta sola. Se non lo aspettava, chieda al suo amministratore.\n",
    ),
];

/// The text of a test message.
const TEST: &str = "This is a test message from Quorate. No action is needed.";

/// The built-in texts.
///
/// # Panics
/// Never: a test compiles them.
pub fn shipped() -> Texts {
    with_built_in(Texts::new("en"), templates())
}

/// The same for codes that an administrator requested.
///
/// # Panics
/// Never: a test compiles them.
pub fn requested() -> Texts {
    let mails = REQUESTED.map(|(language, subject, text)| template(language, Channel::Email, subject, text));
    with_built_in(shipped(), mails)
}

/// The invitations. Operators' texts are about login codes, so they do not replace these.
///
/// # Panics
/// Never: a test compiles them.
pub fn invitations(default_language: &str, is_link: bool, is_reminder: bool) -> Texts {
    let mails = invitations::mails(is_link, is_reminder)
        .map(|(language, subject, text)| template(language, Channel::Email, &subject, &text));
    let mut texts = with_built_in(Texts::new("en"), mails);
    texts.prefer(default_language);
    texts
}

/// Built-in mails, given as language, subject and text.
pub fn of_mails(mails: [(&str, &str, &str); 6], default_language: &str) -> Texts {
    let mails = mails.map(|(language, subject, text)| template(language, Channel::Email, subject, text));
    let mut texts = with_built_in(Texts::new("en"), mails);
    texts.prefer(default_language);
    texts
}

fn with_built_in(mut texts: Texts, templates: impl IntoIterator<Item = MessageTemplate>) -> Texts {
    for template in templates {
        let put = texts.put(&template);
        put.unwrap_or_else(|problems| unreachable!("invariant: built-in texts are valid: {problems:?}"));
    }
    texts
}

/// The built-in texts as templates, for display.
pub fn built_in() -> Vec<WrittenText> {
    let written = |template: MessageTemplate| WrittenText {
        channel: core_channel(template.channel),
        language: template.language,
        subject: template.subject,
        text: template.text,
    };
    templates().map(written).collect()
}

/// The built-in texts, overridden by those that operators set for this channel. A text that this node cannot read (it
/// was written by another release) is skipped: a message in other words is better than none.
pub fn under(shipped: &Texts, wording: &CustomTemplates, channel: Channel) -> Texts {
    let mut texts = shipped.clone();
    texts.prefer(&wording.default_language);
    for set in wording
        .texts
        .iter()
        .filter(|set| delivery_channel(set.channel) == channel)
    {
        let template = MessageTemplate {
            language: set.language.to_string(),
            channel,
            subject: set.subject.to_string(),
            text: set.text.to_string(),
        };
        if let Err(problems) = texts.put(&template) {
            let (language, channel) = (&set.language, channel.name());
            tracing::error!(
                %language, channel, problems = listed(&problems),
                "cannot use a custom message text; sending the default text instead"
            );
        }
    }
    texts
}

/// Returns warnings if the text can be used, and errors if not.
pub fn check(written: &WrittenText) -> Result<Vec<FieldError>, Vec<FieldError>> {
    let template = MessageTemplate {
        language: written.language.clone(),
        channel: delivery_channel(written.channel),
        subject: written.subject.clone(),
        text: written.text.clone(),
    };
    let shown = |problems: Vec<Problem>| problems.iter().map(field_error).collect::<Vec<_>>();
    template.check().map(shown).map_err(shown)
}

fn field_error(one: &Problem) -> FieldError {
    let names: Vec<String> = PLACEHOLDERS.iter().map(|name| format!("{{{name}}}")).collect();
    let mut reasons = one.problem.arguments().filter_map(|(_, reason)| reason.code());
    let is_unknown = reasons.any(|code| code == "unknown_placeholder_at");
    let hint = is_unknown.then(|| msg::use_template_placeholders(names.join(", ")));
    FieldError::new(&one.field, one.problem.clone(), hint)
}

/// The message that a user of this language would receive.
pub fn preview(texts: &Texts, channel: Channel, language: &str) -> Result<Preview, String> {
    let rendered = texts.render(channel, language, &SAMPLE);
    let rendered = rendered.map_err(|error| error.to_string())?;
    let segments = rendered.segments.map(|segments| {
        let count = u32::try_from(segments.count).unwrap_or(u32::MAX);
        (count, segments.odd_one)
    });
    Ok(Preview {
        language: rendered.language,
        subject: rendered.subject,
        text: rendered.text.to_string(),
        segments,
    })
}

fn templates() -> impl Iterator<Item = MessageTemplate> {
    SHIPPED.into_iter().flat_map(|(language, sms, voice, subject, mail)| {
        [
            template(language, Channel::Sms, "", sms),
            template(language, Channel::Voice, "", voice),
            template(language, Channel::Email, subject, mail),
        ]
    })
}

fn template(language: &str, channel: Channel, subject: &str, text: &str) -> MessageTemplate {
    MessageTemplate {
        language: language.to_owned(),
        channel,
        subject: subject.to_owned(),
        text: text.to_owned(),
    }
}

/// The test message for a channel.
pub fn of_a_test(channel: Channel) -> Rendered {
    let subject = match channel {
        Channel::Email => "Test".to_owned(),
        Channel::Sms | Channel::Voice => String::new(),
    };
    Rendered {
        language: "en".to_owned(),
        subject,
        text: Zeroizing::new(TEST.to_owned()),
        segments: None,
    }
}

#[cfg(test)]
mod tests {
    use quorate_core::{MessageText, Revision};
    use quorate_delivery::Values;

    use super::*;

    #[test]
    fn every_text_is_right_and_an_sms_is_one_message() {
        for template in templates() {
            assert_eq!(template.check(), Ok(Vec::new()), "{template:?}");
        }
        let texts = shipped();
        for (language, ..) in SHIPPED {
            for channel in [Channel::Sms, Channel::Voice, Channel::Email] {
                let values = Values {
                    code: "12345678",
                    user: "alice@example.org",
                    minutes: "10",
                    ..Values::default()
                };
                let rendered = texts.render(channel, language, &values).unwrap();
                assert_eq!(rendered.language, language);
                let spoken = rendered.text.replace([' ', ','], "");
                assert!(spoken.contains("12345678"), "{}", *rendered.text);
                assert!(rendered.segments.is_none_or(|segments| segments.count == 1));
            }
        }
    }

    #[test]
    fn a_code_that_an_administrator_requested_does_not_speak_of_a_login() {
        let (logs_in, requested) = (shipped(), requested());
        for (language, subject, _) in REQUESTED {
            let said = |texts, channel| preview(texts, channel, language).unwrap();
            let mail = said(&requested, Channel::Email);
            assert_eq!((&*mail.language, &*mail.subject), (language, subject));
            assert!(mail.text.contains("\n\n    123456\n\n"), "{}", mail.text);
            assert_ne!(mail.text, said(&logs_in, Channel::Email).text);
            assert_eq!(said(&requested, Channel::Sms), said(&logs_in, Channel::Sms));
        }
        assert_eq!(
            REQUESTED.map(|(language, ..)| language),
            SHIPPED.map(|(language, ..)| language)
        );
    }

    #[test]
    fn there_is_an_invitation_in_every_language() {
        for (is_link, is_reminder) in [(false, false), (true, true)] {
            let texts = invitations("it", is_link, is_reminder);
            let used = |language| preview(&texts, Channel::Email, language).unwrap().language;
            for (language, ..) in SHIPPED {
                assert_eq!(used(language), language);
            }
            assert_eq!(used("fi"), "it");
        }
    }

    #[test]
    fn a_text_that_cannot_be_read_gives_way_to_the_one_under_it() {
        let set = |language: &str, text: &str| {
            std::sync::Arc::new(MessageText {
                channel: quorate_core::Channel::Sms,
                language: language.into(),
                subject: "".into(),
                text: text.into(),
                revision: Revision(1),
            })
        };
        let wording = CustomTemplates {
            default_language: "pt".to_owned(),
            texts: vec![
                set("de", "Code <%TOKEN%>"),
                set("tr", "{from another release}"),
                set("pt", "Codigo {code}"),
            ],
        };
        let texts = under(&shipped(), &wording, Channel::Sms);
        let said = |channel, language| preview(&texts, channel, language).unwrap();
        assert_eq!(said(Channel::Sms, "de-AT").text, "Code 123456");
        assert_eq!(
            said(Channel::Sms, "tr").text,
            "Giris kodunuz: 123456. 5 dakika gecerlidir."
        );
        assert_eq!(said(Channel::Sms, "fi").text, "Codigo 123456");
        assert_eq!(said(Channel::Sms, "fi").segments, Some((1, None)));
        assert_eq!(
            said(Channel::Voice, "fi").language,
            "en",
            "nothing is set for this channel"
        );
    }

    #[test]
    fn an_unknown_placeholder_is_named_with_those_that_there_are() {
        let written = WrittenText {
            channel: quorate_core::Channel::Sms,
            language: "de".to_owned(),
            subject: String::new(),
            text: "{code} {pin}".to_owned(),
        };
        let wrong = check(&written).unwrap_err();
        assert_eq!(
            wrong[0].to_string(),
            "text is invalid: line 1, column 8: unknown placeholder {pin}: \
             use {code}, {code_spoken}, {user}, {application}, {client}, {minutes} or <%TOKEN%>"
        );
    }
}
