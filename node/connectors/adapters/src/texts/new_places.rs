//! The notice of a login from a new place.

use quorate_app::{Message, NewPlace};
use quorate_core::Channel;
use quorate_message::{countries, utc};

use super::is_language;

struct Wording {
    language: &'static str,
    /// It also starts an SMS.
    subject: &'static str,
    opening: &'static str,
    /// In the order of [`facts`].
    labels: [&'static str; 5],
    if_expected: &'static str,
    before_link: &'static str,
    without_link: &'static str,
    before_link_in_sms: &'static str,
}

/// English comes first, as the last resort.
static BUILT_IN: [Wording; 6] = [
    Wording {
        language: "en",
        subject: "Sign-in from a new place",
        opening: "Hello,\n\nSomeone signed in to your account from a new place.",
        labels: ["Account", "App", "Time", "Place", "Browser"],
        if_expected: "If this was you, you do not need to do anything.",
        before_link: "If this was not you, open this link and choose \"This was not me\":",
        without_link: "If this was not you, contact your helpdesk immediately.",
        before_link_in_sms: "Not you?",
    },
    Wording {
        language: "de",
        subject: "Anmeldung von einem neuen Ort",
        opening: "Guten Tag,\n\njemand hat sich von einem neuen Ort bei Ihrem Konto angemeldet.",
        labels: ["Konto", "App", "Zeit", "Ort", "Browser"],
        if_expected: "Wenn Sie das waren, müssen Sie nichts tun.",
        before_link: "Wenn Sie das nicht waren, melden Sie es hier:",
        without_link: "Wenn Sie das nicht waren, informieren Sie sofort Ihren Helpdesk.",
        before_link_in_sms: "Nicht Sie?",
    },
    Wording {
        language: "fr",
        subject: "Connexion depuis un nouveau lieu",
        opening: "Bonjour,\n\nquelqu'un s'est connecté à votre compte depuis un nouveau lieu.",
        labels: ["Compte", "Application", "Heure", "Lieu", "Navigateur"],
        if_expected: "Si c'était vous, vous n'avez rien à faire.",
        before_link: "Si ce n'était pas vous, signalez-le ici :",
        without_link: "Si ce n'était pas vous, contactez immédiatement votre assistance.",
        before_link_in_sms: "Pas vous ?",
    },
    Wording {
        language: "it",
        subject: "Accesso da un nuovo luogo",
        opening: "Buongiorno,\n\nqualcuno ha effettuato l'accesso al suo account da un nuovo luogo.",
        labels: ["Account", "App", "Ora", "Luogo", "Browser"],
        if_expected: "Se era lei, non deve fare nulla.",
        before_link: "Se non era lei, lo segnali qui:",
        without_link: "Se non era lei, contatti subito l'assistenza.",
        before_link_in_sms: "Non era lei?",
    },
    Wording {
        language: "es",
        subject: "Acceso desde un lugar nuevo",
        opening: "Hola:\n\nalguien ha iniciado sesión en su cuenta desde un lugar nuevo.",
        labels: ["Cuenta", "Aplicación", "Hora", "Lugar", "Navegador"],
        if_expected: "Si fue usted, no tiene que hacer nada.",
        before_link: "Si no fue usted, notifíquelo aquí:",
        without_link: "Si no fue usted, avise de inmediato al soporte técnico.",
        before_link_in_sms: "¿No fue usted?",
    },
    Wording {
        language: "tr",
        subject: "Yeni bir yerden giriş",
        opening: "Merhaba,\n\nhesabınıza yeni bir yerden giriş yapıldı.",
        labels: ["Hesap", "Uygulama", "Zaman", "Yer", "Tarayıcı"],
        if_expected: "Bu sizseniz bir şey yapmanız gerekmez.",
        before_link: "Bu siz değilseniz buradan bildirin:",
        without_link: "Bu siz değilseniz hemen yardım masasına bildirin.",
        before_link_in_sms: "Siz değil misiniz?",
    },
];

/// Language, subject and text.
pub fn templates(channel: Channel) -> impl Iterator<Item = (&'static str, &'static str, String)> {
    BUILT_IN.iter().map(move |it| match channel {
        Channel::Email => (it.language, it.subject, format!("{}\n\n{{details}}\n", it.opening)),
        Channel::Sms | Channel::Voice => (it.language, "", format!("{}: {{details}}", it.subject)),
    })
}

/// The facts of the login, and how to report it.
pub fn details(message: &Message, place: &NewPlace, language: &str) -> String {
    let wording = BUILT_IN
        .iter()
        .find(|it| is_language(language, it.language))
        .unwrap_or(&BUILT_IN[0]);
    let facts = wording.labels.iter().zip(facts(message, place, wording.language));
    let facts = facts.filter(|(_, value)| !value.is_empty());
    let advice = match (&place.link, message.channel) {
        (None, _) => wording.without_link.to_owned(),
        (Some(link), Channel::Email) => format!("{}\n\n    {link}", wording.before_link),
        (Some(link), _) => format!("{} {link}", wording.before_link_in_sms),
    };
    match message.channel {
        Channel::Email => {
            let lines = String::from_iter(facts.map(|(label, value)| format!("    {label}: {value}\n")));
            format!("{lines}\n{}\n\n{advice}", wording.if_expected)
        }
        Channel::Sms | Channel::Voice => {
            let values = Vec::from_iter(facts.map(|(_, value)| value)).join(", ");
            format!("{values}. {advice}")
        }
    }
}

/// Account, app, time, place and browser. What is unknown is empty.
fn facts(message: &Message, place: &NewPlace, language: &str) -> [String; 5] {
    let location = match place.country {
        Some(country) => format!("{} ({})", countries::name(country.as_str(), language), place.site),
        None => place.site.to_string(),
    };
    let time = format!("{} UTC", utc(place.at_ms));
    [
        message.user.clone(),
        message.client.clone(),
        time,
        location,
        place.browser.to_string(),
    ]
}

#[cfg(test)]
mod tests {
    use quorate_app::SendReason;
    use quorate_core::CodeId;
    use quorate_core::risk::{Country, Site, UserAgent};

    use super::*;

    fn without_portal(channel: Channel, language: &str, default_language: &str) -> String {
        let place = NewPlace {
            at_ms: 0,
            site: Site(0xc000_0201),
            country: Some(Country(*b"ES")),
            browser: UserAgent::default(),
            link: None,
        };
        let message = Message {
            id: CodeId(1),
            channel,
            address: Default::default(),
            code: Default::default(),
            lifetime_ms: 0,
            user: "alice".into(),
            domain: quorate_core::Domain::Local,
            occasion: SendReason::NewPlace(place),
            application: String::new(),
            client: "vpn".into(),
            language: language.into(),
        };
        let wording = quorate_app::CustomTemplates {
            default_language: default_language.into(),
            ..Default::default()
        };
        crate::texts::render(&wording, &message).unwrap().0.text.to_string()
    }

    #[test]
    fn without_a_portal_the_notice_refers_to_the_helpdesk() {
        assert_eq!(
            without_portal(Channel::Sms, "", ""),
            "Sign-in from a new place: alice, vpn, 1970-01-01 00:00:00 UTC, Spain (192.0.2.1). \
             If this was not you, contact your helpdesk immediately."
        );
    }

    #[test]
    fn the_country_is_in_the_language_of_the_notice() {
        assert!(without_portal(Channel::Email, "de-AT", "it").contains("Ort: Spanien"));
        assert!(without_portal(Channel::Email, "pt", "it").contains("Luogo: Spagna"));
    }
}
