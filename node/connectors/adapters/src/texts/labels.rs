//! The words that an email has besides its template.

use quorate_core::TextPurpose;

use super::is_language;

pub struct Labels {
    language: &'static str,
    /// Before the helpdesk's contact.
    pub contact: &'static str,
    /// Before the subject of an invitation that is sent again.
    pub reminder: &'static str,
    /// After an invitation, if the user has a deadline.
    pub deadline: &'static str,
    enrol: &'static str,
    sign_in: &'static str,
    review: &'static str,
}

impl Labels {
    pub fn of(language: &str) -> &'static Self {
        BUILT_IN
            .iter()
            .find(|it| is_language(language, it.language))
            .unwrap_or(&BUILT_IN[0])
    }

    /// The label of the button, if such emails have a link.
    pub fn button(&self, purpose: TextPurpose) -> Option<&'static str> {
        match purpose {
            TextPurpose::Invitation => Some(self.enrol),
            TextPurpose::LoginLink => Some(self.sign_in),
            TextPurpose::Approval | TextPurpose::NewPlace => Some(self.review),
            _ => None,
        }
    }
}

/// English comes first, as the last resort.
static BUILT_IN: [Labels; 6] = [
    Labels {
        language: "en",
        contact: "Questions? Contact your helpdesk:",
        reminder: "Reminder:",
        deadline: "Set up your second factor by {time}. After that, your password alone no longer works.",
        enrol: "Set up your sign-in",
        sign_in: "Sign in",
        review: "Review the sign-in",
    },
    Labels {
        language: "de",
        contact: "Fragen? Ihr Helpdesk:",
        reminder: "Erinnerung:",
        deadline: "Richten Sie Ihren zweiten Faktor bis {time} ein. Danach genügt Ihr Passwort allein nicht mehr.",
        enrol: "Anmeldung einrichten",
        sign_in: "Anmelden",
        review: "Anmeldung prüfen",
    },
    Labels {
        language: "fr",
        contact: "Des questions ? Contactez votre assistance :",
        reminder: "Rappel :",
        deadline: "Configurez votre second facteur avant le {time}. Ensuite, votre mot de passe ne suffira plus.",
        enrol: "Configurer la connexion",
        sign_in: "Se connecter",
        review: "Vérifier la connexion",
    },
    Labels {
        language: "it",
        contact: "Domande? Contatti l'assistenza:",
        reminder: "Promemoria:",
        deadline: "Configuri il secondo fattore entro il {time}. Dopo, la sola password non basterà più.",
        enrol: "Configura l'accesso",
        sign_in: "Accedi",
        review: "Verifica l'accesso",
    },
    Labels {
        language: "es",
        contact: "¿Preguntas? Contacte con el soporte técnico:",
        reminder: "Recordatorio:",
        deadline: "Configure su segundo factor antes del {time}. Después, su contraseña ya no bastará.",
        enrol: "Configurar el acceso",
        sign_in: "Iniciar sesión",
        review: "Revisar el acceso",
    },
    Labels {
        language: "tr",
        contact: "Sorularınız için yardım masası:",
        reminder: "Hatırlatma:",
        deadline: "İkinci faktörünüzü {time} tarihine kadar ayarlayın. Sonrasında parolanız tek başına yetmez.",
        enrol: "Girişi ayarla",
        sign_in: "Giriş yap",
        review: "Girişi incele",
    },
];
