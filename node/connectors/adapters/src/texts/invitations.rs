//! The email that invites a user to enrol a token.

/// Language, subject and text.
pub fn with_link() -> [(&'static str, &'static str, &'static str); 6] {
    std::array::from_fn(|at| (WITH_CODE[at].0, WITH_CODE[at].1, WITH_LINK[at]))
}

/// Language, subject and text where there is no portal. The other table has the same order.
pub const WITH_CODE: [(&str, &str, &str); 6] = [
    (
        "en",
        "Set up your second factor",
        "Hello {display_name},\n\n\
         Your account {user} requires a second factor. Your registration code is:\n\n    {code}\n\n\
         1. Install an authenticator app on your phone.\n\
         2. Sign in with your password as usual, and enter the registration code when prompted.\n\
         3. Add the key on your screen to the app, then enter the code that the app shows.\n\n\
         The registration code works with your password for one week, or until the app is set up. Do \
         not share it with anyone.\n",
    ),
    (
        "de",
        "Richten Sie Ihren zweiten Faktor ein",
        "Guten Tag {display_name},\n\n\
         Ihr Konto {user} braucht einen zweiten Faktor. Ihr Registrierungscode ist\n\n    {code}\n\n\
         1. Installieren Sie eine Authenticator-App auf Ihrem Telefon.\n\
         2. Melden Sie sich wie gewohnt mit Ihrem Passwort an und geben Sie auf Nachfrage diesen Code ein.\n\
         3. Fügen Sie den angezeigten Schlüssel der App hinzu und geben Sie den Code der App ein.\n\n\
         Der Registrierungscode gilt mit Ihrem Passwort eine Woche lang oder bis die App eingerichtet ist. \
         Geben Sie ihn nicht weiter.\n",
    ),
    (
        "tr",
        "İkinci faktörünüzü ayarlayın",
        "Merhaba {display_name},\n\n\
         {user} hesabınız için ikinci bir faktör gerekiyor. Kayıt kodunuz:\n\n    {code}\n\n\
         1. Telefonunuza bir doğrulama uygulaması yükleyin.\n\
         2. Her zamanki gibi parolanızla giriş yapın ve istendiğinde bu kodu girin.\n\
         3. Gösterilen anahtarı uygulamaya ekleyin ve uygulamadaki kodu girin.\n\n\
         Kayıt kodu, parolanızla birlikte bir hafta boyunca veya uygulama ayarlanana kadar geçerlidir. \
         Kimseyle paylaşmayın.\n",
    ),
    (
        "fr",
        "Configurez votre second facteur",
        "Bonjour {display_name},\n\n\
         votre compte {user} nécessite un second facteur. Votre code d'inscription est\n\n    {code}\n\n\
         1. Installez une application d'authentification sur votre téléphone.\n\
         2. Connectez-vous avec votre mot de passe habituel et saisissez ce code lorsqu'il est demandé.\n\
         3. Ajoutez la clé affichée à l'application, puis saisissez le code de l'application.\n\n\
         Le code d'inscription est valable avec votre mot de passe pendant une semaine, ou jusqu'à la \
         configuration de l'application. Ne le communiquez à personne.\n",
    ),
    (
        "es",
        "Configure su segundo factor",
        "Hola {display_name}:\n\n\
         su cuenta {user} necesita un segundo factor. Su código de registro es\n\n    {code}\n\n\
         1. Instale una aplicación de autenticación en su teléfono.\n\
         2. Inicie sesión con su contraseña habitual e introduzca este código cuando se le pida.\n\
         3. Añada a la aplicación la clave que aparece e introduzca el código de la aplicación.\n\n\
         El código de registro es válido con su contraseña durante una semana o hasta que configure la \
         aplicación. No lo comparta.\n",
    ),
    (
        "it",
        "Configuri il suo secondo fattore",
        "Buongiorno {display_name},\n\n\
         il suo account {user} richiede un secondo fattore. Il codice di registrazione è\n\n    \
         {code}\n\n\
         1. Installi un'app di autenticazione sul telefono.\n\
         2. Acceda come al solito con la password e inserisca questo codice quando richiesto.\n\
         3. Aggiunga all'app la chiave mostrata e inserisca il codice dell'app.\n\n\
         Il codice di registrazione vale con la sua password per una settimana o finché l'app non è configurata. \
         Non lo comunichi a nessuno.\n",
    ),
];

/// For a user who chooses a password at the link.
pub const NEW_ACCOUNT: [(&str, &str, &str); 6] = [
    (
        "en",
        "Set up your account",
        "Hello {display_name},\n\nThe account {user} was created for you. \
         Open this link to choose a password and set up your second factor:\n\n{code}\n\n\
         The link is valid for one week. Do not share it with anyone.\n",
    ),
    (
        "de",
        "Richten Sie Ihr Konto ein",
        "Guten Tag {display_name},\n\ndas Konto {user} wurde für Sie angelegt. \
         Wählen Sie hier ein Passwort und richten Sie Ihren zweiten Faktor ein:\n\n{code}\n\n\
         Der Link gilt eine Woche lang. Geben Sie ihn nicht weiter.\n",
    ),
    (
        "tr",
        "Hesabınızı ayarlayın",
        "Merhaba {display_name},\n\n{user} hesabı sizin için oluşturuldu. \
         Parola seçmek ve ikinci faktörünüzü ayarlamak için bu bağlantıyı açın:\n\n{code}\n\n\
         Bağlantı bir hafta boyunca geçerlidir. Kimseyle paylaşmayın.\n",
    ),
    (
        "fr",
        "Configurez votre compte",
        "Bonjour {display_name},\n\nle compte {user} a été créé pour vous. \
         Ouvrez ce lien pour choisir un mot de passe et configurer votre second facteur :\n\n{code}\n\n\
         Le lien est valable pendant une semaine. Ne le partagez pas.\n",
    ),
    (
        "es",
        "Configure su cuenta",
        "Hola {display_name}:\n\nse ha creado la cuenta {user} para usted. \
         Abra este enlace para elegir una contraseña y configurar su segundo factor:\n\n{code}\n\n\
         El enlace es válido durante una semana. No lo comparta.\n",
    ),
    (
        "it",
        "Configuri il suo account",
        "Buongiorno {display_name},\n\nl'account {user} è stato creato per lei. \
         Apra questo link per scegliere una password e configurare il secondo fattore:\n\n{code}\n\n\
         Il link vale per una settimana. Non lo comunichi a nessuno.\n",
    ),
];

/// The text where `{code}` is a link to a portal.
const WITH_LINK: [&str; 6] = [
    "Hello {display_name},\n\n\
     Your account {user} requires a second factor. To set it up, have your phone ready and open \
     this link:\n\n{code}\n\nThe link works with your password for one week, or until your second factor \
     is set up. Do not share it with anyone.\n\
     If you are asked for a registration code, enter the last eight digits of the link.\n",
    "Guten Tag {display_name},\n\n\
     Ihr Konto {user} braucht einen zweiten Faktor. Richten Sie ihn mit Ihrem Telefon hier ein:\n\n\
     {code}\n\n\
     Der Link gilt mit Ihrem Passwort eine Woche lang oder bis Ihr zweiter Faktor eingerichtet ist. \
     Geben Sie ihn nicht weiter.\n\
     Wird ein Registrierungscode verlangt, geben Sie die letzten acht Ziffern des Links ein.\n",
    "Merhaba {display_name},\n\n\
     {user} hesabınız için ikinci bir faktör gerekiyor. Telefonunuzu hazırlayıp buradan ayarlayın:\n\n\
     {code}\n\n\
     Bağlantı, parolanızla birlikte bir hafta boyunca veya ikinci faktörünüz ayarlanana kadar geçerlidir. \
     Kimseyle paylaşmayın.\n\
     Kayıt kodu istenirse bağlantının son sekiz rakamını girin.\n",
    "Bonjour {display_name},\n\n\
     votre compte {user} nécessite un second facteur. Prenez votre téléphone et configurez-le ici :\n\n\
     {code}\n\n\
     Le lien est valable avec votre mot de passe pendant une semaine, ou jusqu'à la configuration de votre \
     second facteur. Ne le partagez pas.\n\
     Si un code d'inscription est demandé, saisissez les huit derniers chiffres du lien.\n",
    "Hola {display_name}:\n\n\
     su cuenta {user} necesita un segundo factor. Tenga su teléfono a mano y configúrelo aquí:\n\n\
     {code}\n\n\
     El enlace es válido con su contraseña durante una semana o hasta que configure su segundo factor. \
     No lo comparta.\n\
     Si se le pide un código de registro, introduzca los ocho últimos dígitos del enlace.\n",
    "Buongiorno {display_name},\n\n\
     il suo account {user} richiede un secondo fattore. Prenda il telefono e lo configuri qui:\n\n\
     {code}\n\n\
     Il link vale con la sua password per una settimana o finché il secondo fattore non è configurato. \
     Non lo comunichi a nessuno.\n\
     Se viene richiesto un codice di registrazione, inserisca le ultime otto cifre del link.\n",
];
