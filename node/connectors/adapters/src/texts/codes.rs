//! The messages with a login code.

/// Language; text for SMS; text for calls; subject and text for mail. An SMS has to fit into a single message: 160
/// characters of the GSM alphabet, or 70 characters otherwise.
pub const SHIPPED: [(&str, &str, &str, &str, &str); 6] = [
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
pub const REQUESTED: [(&str, &str, &str); 6] = [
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

/// Language; text for SMS; subject and text for email, for a code that is sent in advance.
pub const ADVANCE: [(&str, &str, &str, &str); 6] = [
    (
        "en",
        "Your next login code is {code}. Keep this message. Valid until {time}.",
        "Your next login code",
        "Hello,\n\nKeep this code for the next time you sign in as {user}:\n\n    {code}\n\nThe code is valid \
         until {time} and can be used once. If you did not just sign in, contact your helpdesk.\n",
    ),
    (
        "de",
        "Ihr nächster Anmeldecode ist {code}. Bitte aufbewahren. Gültig bis {time}.",
        "Ihr nächster Anmeldecode",
        "Guten Tag,\n\nbewahren Sie diesen Code für Ihre nächste Anmeldung als {user} auf:\n\n    {code}\n\nDer \
         Code gilt einmal und bis {time}. Wenn Sie sich nicht gerade angemeldet haben, informieren Sie Ihren \
         Helpdesk.\n",
    ),
    (
        "fr",
        "Votre prochain code de connexion est {code}. Conservez-le. Valable jusqu'au {time}.",
        "Votre prochain code de connexion",
        "Bonjour,\n\nconservez ce code pour votre prochaine connexion en tant que {user} :\n\n    {code}\n\nIl \
         est valable une seule fois, jusqu'au {time}. Si vous ne venez pas de vous connecter, contactez votre \
         assistance.\n",
    ),
    (
        "it",
        "Il suo prossimo codice di accesso è {code}. Lo conservi. Vale fino al {time}.",
        "Il suo prossimo codice di accesso",
        "Buongiorno,\n\nconservi questo codice per il prossimo accesso come {user}:\n\n    {code}\n\nVale una \
         volta sola, fino al {time}. Se non ha appena effettuato l'accesso, contatti l'assistenza.\n",
    ),
    (
        "es",
        "Su próximo código de acceso: {code}. Vence: {time}.",
        "Su próximo código de acceso",
        "Hola:\n\nguarde este código para la próxima vez que inicie sesión como {user}:\n\n    {code}\n\nEs \
         válido una sola vez, hasta el {time}. Si no acaba de iniciar sesión, avise al soporte técnico.\n",
    ),
    (
        "tr",
        "Sonraki giris kodunuz: {code}. Bu mesaji saklayin. Son kullanma: {time}.",
        "Sonraki giriş kodunuz",
        "Merhaba,\n\n{user} adıyla bir sonraki girişiniz için bu kodu saklayın:\n\n    {code}\n\nKod {time} \
         tarihine kadar bir kez geçerlidir. Az önce giriş yapmadıysanız yardım masasına bildirin.\n",
    ),
];
