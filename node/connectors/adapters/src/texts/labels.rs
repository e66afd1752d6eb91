//! The words that an email has besides its template.

use quorate_core::TextPurpose;

use super::is_language;

pub struct Labels {
    language: &'static str,
    /// Before the helpdesk's contact.
    pub contact: &'static str,
    /// Before the subject of an invitation that is sent again.
    pub reminder: &'static str,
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
        enrol: "Set up your sign-in",
        sign_in: "Sign in",
        review: "Review the sign-in",
    },
    Labels {
        language: "de",
        contact: "Fragen? Ihr Helpdesk:",
        reminder: "Erinnerung:",
        enrol: "Anmeldung einrichten",
        sign_in: "Anmelden",
        review: "Anmeldung prüfen",
    },
    Labels {
        language: "fr",
        contact: "Des questions ? Contactez votre assistance :",
        reminder: "Rappel :",
        enrol: "Configurer la connexion",
        sign_in: "Se connecter",
        review: "Vérifier la connexion",
    },
    Labels {
        language: "it",
        contact: "Domande? Contatti l'assistenza:",
        reminder: "Promemoria:",
        enrol: "Configura l'accesso",
        sign_in: "Accedi",
        review: "Verifica l'accesso",
    },
    Labels {
        language: "es",
        contact: "¿Preguntas? Contacte con el soporte técnico:",
        reminder: "Recordatorio:",
        enrol: "Configurar el acceso",
        sign_in: "Iniciar sesión",
        review: "Revisar el acceso",
    },
    Labels {
        language: "tr",
        contact: "Sorularınız için yardım masası:",
        reminder: "Hatırlatma:",
        enrol: "Girişi ayarla",
        sign_in: "Giriş yap",
        review: "Girişi incele",
    },
];
