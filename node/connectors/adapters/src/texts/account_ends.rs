//! The warnings before an account ends: language, subject and text. Like other notices, they contain no link.

pub const AT_DATE: [(&str, &str, &str); 6] = [
    (
        "en",
        "Your account ends soon",
        "Hello,\n\n\
         Your account {user} ends on {time}. After that, you cannot sign in.\n\n\
         If you need the account for longer, contact your helpdesk.\n",
    ),
    (
        "de",
        "Ihr Konto endet bald",
        "Guten Tag,\n\n\
         Ihr Konto {user} endet am {time}. Danach können Sie sich nicht mehr anmelden.\n\n\
         Wenn Sie das Konto länger benötigen, wenden Sie sich an Ihren Helpdesk.\n",
    ),
    (
        "fr",
        "Votre compte prend bientôt fin",
        "Bonjour,\n\n\
         votre compte {user} prend fin le {time}. Vous ne pourrez plus vous connecter ensuite.\n\n\
         Si vous en avez besoin plus longtemps, contactez votre assistance.\n",
    ),
    (
        "it",
        "Il suo account terminerà a breve",
        "Buongiorno,\n\n\
         il suo account {user} termina il {time}. In seguito non potrà più accedere.\n\n\
         Se le serve più a lungo, contatti l'assistenza.\n",
    ),
    (
        "es",
        "Su cuenta finaliza pronto",
        "Hola:\n\n\
         su cuenta {user} finaliza el {time}. Después no podrá iniciar sesión.\n\n\
         Si la necesita durante más tiempo, contacte con el soporte técnico.\n",
    ),
    (
        "tr",
        "Hesabınız yakında sona eriyor",
        "Merhaba,\n\n\
         {user} hesabınız {time} tarihinde sona eriyor. Sonrasında giriş yapamazsınız.\n\n\
         Hesaba daha uzun süre ihtiyacınız varsa yardım masasına başvurun.\n",
    ),
];

pub const IDLE: [(&str, &str, &str); 6] = [
    (
        "en",
        "Your unused account will be disabled",
        "Hello,\n\n\
         Your account {user} has not been used recently, and will be disabled on {time}.\n\n\
         To keep the account, sign in as usual before then.\n",
    ),
    (
        "de",
        "Ihr ungenutztes Konto wird deaktiviert",
        "Guten Tag,\n\n\
         Ihr Konto {user} wurde länger nicht verwendet und wird am {time} deaktiviert.\n\n\
         Um das Konto zu behalten, melden Sie sich vorher wie gewohnt an.\n",
    ),
    (
        "fr",
        "Votre compte inutilisé sera désactivé",
        "Bonjour,\n\n\
         votre compte {user} n'a pas été utilisé récemment et sera désactivé le {time}.\n\n\
         Pour le conserver, connectez-vous comme d'habitude avant cette date.\n",
    ),
    (
        "it",
        "Il suo account inutilizzato sarà disattivato",
        "Buongiorno,\n\n\
         il suo account {user} non è stato usato di recente e sarà disattivato il {time}.\n\n\
         Per mantenerlo, acceda come di consueto prima di tale data.\n",
    ),
    (
        "es",
        "Su cuenta sin uso se desactivará",
        "Hola:\n\n\
         su cuenta {user} no se ha usado recientemente y se desactivará el {time}.\n\n\
         Para conservarla, inicie sesión como de costumbre antes de esa fecha.\n",
    ),
    (
        "tr",
        "Kullanılmayan hesabınız devre dışı bırakılacak",
        "Merhaba,\n\n\
         {user} hesabınız bir süredir kullanılmadı ve {time} tarihinde devre dışı bırakılacak.\n\n\
         Hesabı korumak için bu tarihten önce her zamanki gibi giriş yapın.\n",
    ),
];
