//! The emails with a link that completes or approves a login: language, subject and text. The link replaces `{code}`.

/// To the user who logs in.
pub const OWN: [(&str, &str, &str); 6] = [
    (
        "en",
        "Your sign-in link",
        "Hello,\n\nOpen this link to sign in to {application} as {user}:\n\n\
         {code}\n\nIf you started signing in from a browser, open the link in that browser. The link expires \
         in {minutes} min and can be used once.\n\n\
         If you are not trying to sign in, someone else knows your password. Open the link to report the \
         attempt.\n",
    ),
    (
        "de",
        "Ihr Anmeldelink",
        "Guten Tag,\n\njemand meldet sich als {user} bei {application} an. Wenn Sie das sind, öffnen Sie \
         diesen Link:\n\n{code}\n\nHaben Sie in einem Browser begonnen, öffnen Sie ihn im selben. Er gilt \
         einmal und {minutes} Min. lang. Wenn Sie das nicht sind, öffnen Sie ihn und melden Sie es dort: \
         Jemand kennt Ihr Passwort.\n",
    ),
    (
        "fr",
        "Votre lien de connexion",
        "Bonjour,\n\nquelqu'un se connecte à {application} sous le nom {user}. Si c'est vous, ouvrez ce lien \
         :\n\n{code}\n\nSi vous avez commencé dans un navigateur, ouvrez-le dans le même. Il est valable une \
         fois, pendant {minutes} min. Si ce n'est pas vous, ouvrez-le pour le signaler : quelqu'un connaît \
         votre mot de passe.\n",
    ),
    (
        "it",
        "Il suo link di accesso",
        "Buongiorno,\n\nqualcuno sta accedendo a {application} come {user}. Se è lei, apra questo \
         link:\n\n{code}\n\nSe ha iniziato in un browser, lo apra nello stesso. Vale una volta, per {minutes} \
         min. Se non è lei, lo apra per segnalarlo: qualcuno conosce la sua password.\n",
    ),
    (
        "es",
        "Su enlace de inicio de sesión",
        "Hola:\n\nAlguien está iniciando sesión en {application} como {user}. Si es usted, abra este \
         enlace:\n\n{code}\n\nSi empezó en un navegador, ábralo en el mismo. Vale una vez, durante {minutes} \
         min. Si no es usted, ábralo para indicarlo: alguien conoce su contraseña.\n",
    ),
    (
        "tr",
        "Giriş bağlantınız",
        "Merhaba,\n\n{application} uygulamasına {user} adıyla giriş yapılıyor. Bu sizseniz şu bağlantıyı \
         açın:\n\n{code}\n\nBir tarayıcıda başladıysanız aynı tarayıcıda açın. {minutes} dakika boyunca ve \
         bir kez geçerlidir. Siz değilseniz bağlantıyı açıp bildirin: parolanızı başkası biliyor.\n",
    ),
];

/// To an approver.
pub const APPROVAL: [(&str, &str, &str); 6] = [
    (
        "en",
        "{user} is requesting your approval",
        "Hello,\n\n{user} wants to sign in to {application} through {client}. Open this link within {minutes} \
         min to approve or deny the request:\n\n\
         {code}\n\nOpening the link does not approve the request. Do not forward this email: anyone who has \
         the link can respond on your behalf.\n",
    ),
    (
        "de",
        "{user} bittet um Ihre Freigabe",
        "Guten Tag,\n\n{user} möchte sich über {client} bei {application} anmelden. Hier können Sie das \
         innerhalb von {minutes} Min. freigeben oder ablehnen:\n\n{code}\n\nDas Öffnen entscheidet noch \
         nichts. Leiten Sie diese E-Mail nicht weiter: Wer den Link hat, antwortet in Ihrem Namen.\n",
    ),
    (
        "fr",
        "{user} demande votre approbation",
        "Bonjour,\n\n{user} souhaite se connecter à {application} via {client}. Approuvez ou refusez ici, \
         sous {minutes} min :\n\n{code}\n\nOuvrir le lien ne décide encore rien. Ne transférez pas ce message \
         : quiconque a le lien répond en votre nom.\n",
    ),
    (
        "it",
        "{user} chiede la sua approvazione",
        "Buongiorno,\n\n{user} vuole accedere a {application} tramite {client}. Approvi o rifiuti qui, entro \
         {minutes} min:\n\n{code}\n\nAprire il link non decide ancora nulla. Non inoltri questa e-mail: chi \
         ha il link risponde a suo nome.\n",
    ),
    (
        "es",
        "{user} solicita su aprobación",
        "Hola:\n\n{user} quiere iniciar sesión en {application} a través de {client}. Apruébelo o rechácelo \
         aquí, en un plazo de {minutes} min:\n\n{code}\n\nAbrir el enlace aún no decide nada. No reenvíe este \
         correo: quien tenga el enlace responde en su nombre.\n",
    ),
    (
        "tr",
        "{user} onayınızı istiyor",
        "Merhaba,\n\n{user}, {client} üzerinden {application} uygulamasına giriş yapmak istiyor. {minutes} \
         dakika içinde buradan onaylayın veya reddedin:\n\n{code}\n\nBağlantıyı açmak karar vermek değildir. \
         Bu e-postayı iletmeyin: bağlantıya sahip olan sizin adınıza yanıt verir.\n",
    ),
];
