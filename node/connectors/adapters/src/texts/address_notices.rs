//! The notice that is sent to a user's previous address after a directory has changed or removed it. It contains no
//! code, no link and no new address, because the previous address may belong to someone else by now.

/// Language; text for SMS; subject and text for email.
pub const BUILT_IN: [(&str, &str, &str, &str); 6] = [
    (
        "en",
        "This phone number was removed from the account {user}. If you did not expect this, contact your \
         helpdesk.",
        "The email address for your account has changed",
        "Hello,\n\nThis email address was removed from the account {user} or replaced with a new one.\n\n\
         If you did not expect this change, contact your helpdesk immediately.\n",
    ),
    (
        "de",
        "Diese Nummer wurde aus dem Konto {user} entfernt. Falls das unerwartet ist, informieren Sie Ihren Helpdesk.",
        "Die E-Mail-Adresse Ihres Kontos wurde geändert",
        "Guten Tag,\n\ndiese E-Mail-Adresse wurde aus dem Konto {user} entfernt oder durch eine andere ersetzt.\n\n\
         Falls Sie das nicht erwartet haben, informieren Sie sofort Ihren Helpdesk.\n",
    ),
    (
        "fr",
        "Ce numéro a été retiré du compte {user}. Si c'est inattendu, contactez votre assistance.",
        "L'adresse e-mail de votre compte a changé",
        "Bonjour,\n\ncette adresse e-mail a été retirée du compte {user} ou remplacée par une autre.\n\n\
         Si vous ne vous y attendiez pas, contactez immédiatement votre assistance.\n",
    ),
    (
        "it",
        "Questo numero è stato rimosso dall'account {user}. Se non se lo aspettava, contatti l'assistenza.",
        "L'indirizzo e-mail del suo account è cambiato",
        "Buongiorno,\n\nquesto indirizzo e-mail è stato rimosso dall'account {user} o sostituito con un altro.\n\n\
         Se non se lo aspettava, contatti subito l'assistenza.\n",
    ),
    (
        "es",
        "Este número se ha quitado de la cuenta {user}. Si no lo esperaba, avise al soporte técnico.",
        "La dirección de correo de su cuenta ha cambiado",
        "Hola:\n\nesta dirección de correo se ha quitado de la cuenta {user} o se ha sustituido por otra.\n\n\
         Si no lo esperaba, avise de inmediato al soporte técnico.\n",
    ),
    (
        "tr",
        "Bu numara {user} hesabından kaldırıldı. Bunu beklemiyorsanız yardım masasına bildirin.",
        "Hesabınızın e-posta adresi değişti",
        "Merhaba,\n\nbu e-posta adresi {user} hesabından kaldırıldı veya başka bir adresle değiştirildi.\n\n\
         Bunu beklemiyorsanız hemen yardım masasına bildirin.\n",
    ),
];
