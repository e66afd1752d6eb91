//! The notices of a password reset and of a changed factor. They contain no link, so that users learn to distrust a
//! security warning that has one.

use std::collections::BTreeSet;

use quorate_core::{CodeKind, TextPurpose};

use super::is_language;

struct Wording {
    language: &'static str,
    greeting: &'static str,
    /// Subject and first sentence, as for the next three.
    reset: (&'static str, &'static str),
    added: (&'static str, &'static str),
    replaced: (&'static str, &'static str),
    removed: (&'static str, &'static str),
    method: &'static str,
    time: &'static str,
    advice: &'static str,
    /// In the order of [`methods`].
    methods: [&'static str; 9],
}

/// Language, subject and text.
pub fn mails(purpose: TextPurpose) -> impl Iterator<Item = (&'static str, &'static str, String)> {
    BUILT_IN.iter().map(move |it| {
        let method = format!("    {} {{method}}\n", it.method);
        let ((subject, news), method) = match purpose {
            TextPurpose::FactorAdded => (it.added, method),
            TextPurpose::FactorReplaced => (it.replaced, method),
            TextPurpose::FactorRemoved => (it.removed, method),
            _ => (it.reset, String::new()),
        };
        let text = format!(
            "{}\n\n{news}\n\n{method}    {} {{time}}\n\n{}\n",
            it.greeting, it.time, it.advice
        );
        (it.language, subject, text)
    })
}

/// What users call these kinds of factor.
pub fn methods(kinds: &[CodeKind], language: &str) -> String {
    let wording = BUILT_IN.iter().find(|it| is_language(language, it.language));
    let [app, recovery, fixed, temporary, sms, email, call, phone, passkey] = wording.unwrap_or(&BUILT_IN[0]).methods;
    let names = BTreeSet::from_iter(kinds.iter().map(|kind| match kind {
        CodeKind::Totp | CodeKind::Hotp => app,
        CodeKind::Yubikey => "YubiKey",
        CodeKind::Recovery => recovery,
        CodeKind::Static => fixed,
        CodeKind::Temporary | CodeKind::Registration => temporary,
        CodeKind::Sms => sms,
        CodeKind::Email | CodeKind::Link => email,
        CodeKind::Voice => call,
        CodeKind::Push | CodeKind::Qr => phone,
        CodeKind::Passkey => passkey,
    }));
    Vec::from_iter(names).join(", ")
}

/// English comes first, as the last resort.
static BUILT_IN: [Wording; 6] = [
    Wording {
        language: "en",
        greeting: "Hello,",
        reset: (
            "Your password was reset",
            "The password for your account {user} was reset.",
        ),
        added: (
            "A sign-in method was added",
            "A sign-in method was added to your account {user}.",
        ),
        replaced: (
            "A sign-in method was replaced",
            "A sign-in method for your account {user} was replaced with the one below.",
        ),
        removed: (
            "A sign-in method was removed",
            "A sign-in method for your account {user} was removed or disabled.",
        ),
        method: "Method:",
        time: "Time:",
        advice: "If you made or requested this change, you do not need to do anything. \
                 Otherwise, contact your helpdesk immediately.",
        methods: [
            "Authenticator app or hardware token",
            "Recovery codes",
            "Static code",
            "Temporary code",
            "Text message",
            "Email",
            "Phone call",
            "Approval on your phone",
            "Passkey",
        ],
    },
    Wording {
        language: "de",
        greeting: "Guten Tag,",
        reset: (
            "Ihr Passwort wurde zurückgesetzt",
            "das Passwort Ihres Kontos {user} wurde zurückgesetzt.",
        ),
        added: (
            "Eine Anmeldemethode wurde hinzugefügt",
            "Ihrem Konto {user} wurde eine Anmeldemethode hinzugefügt.",
        ),
        replaced: (
            "Eine Anmeldemethode wurde ersetzt",
            "eine Anmeldemethode Ihres Kontos {user} wurde durch die folgende ersetzt.",
        ),
        removed: (
            "Eine Anmeldemethode wurde entfernt",
            "eine Anmeldemethode Ihres Kontos {user} wurde entfernt oder deaktiviert.",
        ),
        method: "Methode:",
        time: "Zeit:",
        advice: "Wenn Sie diese Änderung veranlasst haben, müssen Sie nichts tun. \
                 Andernfalls informieren Sie sofort Ihren Helpdesk.",
        methods: [
            "Authenticator-App oder Hardware-Token",
            "Wiederherstellungscodes",
            "Fester Code",
            "Temporärer Code",
            "SMS",
            "E-Mail",
            "Anruf",
            "Bestätigung auf dem Telefon",
            "Passkey",
        ],
    },
    Wording {
        language: "fr",
        greeting: "Bonjour,",
        reset: (
            "Votre mot de passe a été réinitialisé",
            "le mot de passe de votre compte {user} a été réinitialisé.",
        ),
        added: (
            "Une méthode de connexion a été ajoutée",
            "une méthode de connexion a été ajoutée à votre compte {user}.",
        ),
        replaced: (
            "Une méthode de connexion a été remplacée",
            "une méthode de connexion de votre compte {user} a été remplacée par la suivante.",
        ),
        removed: (
            "Une méthode de connexion a été supprimée",
            "une méthode de connexion de votre compte {user} a été supprimée ou désactivée.",
        ),
        method: "Méthode :",
        time: "Heure :",
        advice: "Si vous êtes à l'origine de ce changement, vous n'avez rien à faire. \
                 Sinon, contactez immédiatement votre assistance.",
        methods: [
            "Application d'authentification ou jeton matériel",
            "Codes de secours",
            "Code fixe",
            "Code temporaire",
            "SMS",
            "E-mail",
            "Appel",
            "Approbation sur le téléphone",
            "Clé d'accès",
        ],
    },
    Wording {
        language: "it",
        greeting: "Buongiorno,",
        reset: (
            "La sua password è stata reimpostata",
            "la password del suo account {user} è stata reimpostata.",
        ),
        added: (
            "È stato aggiunto un metodo di accesso",
            "al suo account {user} è stato aggiunto un metodo di accesso.",
        ),
        replaced: (
            "È stato sostituito un metodo di accesso",
            "un metodo di accesso del suo account {user} è stato sostituito con il seguente.",
        ),
        removed: (
            "È stato rimosso un metodo di accesso",
            "un metodo di accesso del suo account {user} è stato rimosso o disattivato.",
        ),
        method: "Metodo:",
        time: "Ora:",
        advice: "Se ha effettuato o richiesto questa modifica, non deve fare nulla. \
                 Altrimenti contatti subito l'assistenza.",
        methods: [
            "App di autenticazione o token hardware",
            "Codici di recupero",
            "Codice fisso",
            "Codice temporaneo",
            "SMS",
            "E-mail",
            "Chiamata",
            "Approvazione sul telefono",
            "Passkey",
        ],
    },
    Wording {
        language: "es",
        greeting: "Hola:",
        reset: (
            "Se ha restablecido su contraseña",
            "se ha restablecido la contraseña de su cuenta {user}.",
        ),
        added: (
            "Se ha añadido un método de acceso",
            "se ha añadido un método de acceso a su cuenta {user}.",
        ),
        replaced: (
            "Se ha sustituido un método de acceso",
            "un método de acceso de su cuenta {user} se ha sustituido por el siguiente.",
        ),
        removed: (
            "Se ha quitado un método de acceso",
            "se ha quitado o desactivado un método de acceso de su cuenta {user}.",
        ),
        method: "Método:",
        time: "Hora:",
        advice: "Si usted hizo o solicitó este cambio, no tiene que hacer nada. \
                 De lo contrario, avise de inmediato al soporte técnico.",
        methods: [
            "Aplicación de autenticación o token físico",
            "Códigos de recuperación",
            "Código fijo",
            "Código temporal",
            "SMS",
            "Correo electrónico",
            "Llamada",
            "Aprobación en el teléfono",
            "Llave de acceso",
        ],
    },
    Wording {
        language: "tr",
        greeting: "Merhaba,",
        reset: ("Parolanız sıfırlandı", "{user} hesabınızın parolası sıfırlandı."),
        added: (
            "Bir giriş yöntemi eklendi",
            "{user} hesabınıza bir giriş yöntemi eklendi.",
        ),
        replaced: (
            "Bir giriş yöntemi değiştirildi",
            "{user} hesabınızın bir giriş yöntemi aşağıdakiyle değiştirildi.",
        ),
        removed: (
            "Bir giriş yöntemi kaldırıldı",
            "{user} hesabınızın bir giriş yöntemi kaldırıldı veya devre dışı bırakıldı.",
        ),
        method: "Yöntem:",
        time: "Zaman:",
        advice: "Bu değişikliği siz yaptıysanız veya istediyseniz bir şey yapmanız gerekmez. \
                 Aksi halde hemen yardım masasına bildirin.",
        methods: [
            "Doğrulama uygulaması veya donanım anahtarı",
            "Kurtarma kodları",
            "Sabit kod",
            "Geçici kod",
            "SMS",
            "E-posta",
            "Arama",
            "Telefonda onay",
            "Geçiş anahtarı",
        ],
    },
];
