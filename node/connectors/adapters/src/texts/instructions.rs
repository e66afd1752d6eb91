//! The paragraphs that tell a user how to log in with a first token.

use quorate_core::login::{ClientLabel, CodeEntry, Instruction};

use super::is_language;

/// None if there are no instructions.
pub fn paragraphs(instructions: &[Instruction], language: &str) -> Option<String> {
    let own = BUILT_IN.iter().find(|it| is_language(language, it.language));
    let words = own.unwrap_or(&BUILT_IN[0]);
    let all = Vec::from_iter(instructions.iter().map(|it| words.paragraph(it)));
    (!all.is_empty()).then(|| format!("{}\n\n{}", words.heading, all.join("\n\n")))
}

struct Words {
    language: &'static str,
    heading: &'static str,
    wifi: &'static str,
    devices: &'static str,
    push: &'static str,
    saved: &'static str,
    after_name: &'static str,
    with_password: &'static str,
    keyword: &'static str,
}

impl Words {
    fn paragraph(&self, instruction: &Instruction) -> String {
        let client: &str = match &instruction.client {
            ClientLabel::Named(name) => name,
            ClientLabel::Wifi => self.wifi,
            ClientLabel::NetworkDevices => self.devices,
        };
        let how = match &instruction.entry {
            CodeEntry::Push => self.push.to_owned(),
            CodeEntry::AfterName(example) => format!("{} {} {example}", self.saved, self.after_name),
            CodeEntry::WithPassword(example) => format!("{} {} {example}", self.saved, self.with_password),
        };
        match &instruction.keyword {
            Some(word) => format!("{client}: {how}\n{}", self.keyword.replace("{word}", word)),
            None => format!("{client}: {how}"),
        }
    }
}

/// English comes first, as the last resort.
static BUILT_IN: [Words; 6] = [
    Words {
        language: "en",
        heading: "How to sign in from now on",
        wifi: "Wi-Fi",
        devices: "Network devices",
        push: "Connect as before, then approve the request on your phone.",
        saved: "A saved password alone no longer works.",
        after_name: "Enter your user name, a comma and your current code:",
        with_password: "Enter your password and your current code in the same field:",
        keyword: "To get a code, first sign in with “{word}” in place of the code.",
    },
    Words {
        language: "de",
        heading: "So melden Sie sich ab jetzt an",
        wifi: "WLAN",
        devices: "Netzwerkgeräte",
        push: "Verbinden Sie sich wie bisher und bestätigen Sie die Anfrage auf Ihrem Telefon.",
        saved: "Ein gespeichertes Passwort allein genügt nicht mehr.",
        after_name: "Geben Sie Ihren Benutzernamen, ein Komma und Ihren aktuellen Code ein:",
        with_password: "Geben Sie Ihr Passwort und Ihren aktuellen Code in dasselbe Feld ein:",
        keyword: "Um einen Code zu erhalten, melden Sie sich zuerst mit „{word}“ statt des Codes an.",
    },
    Words {
        language: "fr",
        heading: "Comment vous connecter désormais",
        wifi: "Wi-Fi",
        devices: "Équipements réseau",
        push: "Connectez-vous comme avant, puis approuvez la demande sur votre téléphone.",
        saved: "Un mot de passe enregistré ne suffit plus.",
        after_name: "Saisissez votre nom d’utilisateur, une virgule et votre code actuel :",
        with_password: "Saisissez votre mot de passe et votre code actuel dans le même champ :",
        keyword: "Pour recevoir un code, connectez-vous d’abord avec « {word} » à la place du code.",
    },
    Words {
        language: "it",
        heading: "Come accedere d’ora in poi",
        wifi: "Wi-Fi",
        devices: "Dispositivi di rete",
        push: "Si colleghi come prima, poi approvi la richiesta sul telefono.",
        saved: "Una password salvata non basta più.",
        after_name: "Inserisca il nome utente, una virgola e il codice attuale:",
        with_password: "Inserisca la password e il codice attuale nello stesso campo:",
        keyword: "Per ricevere un codice, acceda prima con «{word}» al posto del codice.",
    },
    Words {
        language: "es",
        heading: "Cómo iniciar sesión a partir de ahora",
        wifi: "Wi-Fi",
        devices: "Dispositivos de red",
        push: "Conéctese como antes y apruebe la solicitud en su teléfono.",
        saved: "Una contraseña guardada ya no basta.",
        after_name: "Introduzca su nombre de usuario, una coma y su código actual:",
        with_password: "Introduzca su contraseña y su código actual en el mismo campo:",
        keyword: "Para recibir un código, inicie sesión primero con «{word}» en lugar del código.",
    },
    Words {
        language: "tr",
        heading: "Bundan sonra nasıl giriş yapacaksınız",
        wifi: "Wi-Fi",
        devices: "Ağ cihazları",
        push: "Eskisi gibi bağlanın, ardından isteği telefonunuzda onaylayın.",
        saved: "Kayıtlı parola artık tek başına yeterli değil.",
        after_name: "Kullanıcı adınızı, bir virgül ve güncel kodunuzu girin:",
        with_password: "Parolanızı ve güncel kodunuzu aynı alana girin:",
        keyword: "Kod almak için önce kod yerine “{word}” yazarak giriş yapın.",
    },
];
