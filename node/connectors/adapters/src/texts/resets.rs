//! The messages of a password reset. They contain no link, because the code works only in the browser that requested
//! it.

/// Language; text for SMS; subject and text for mail.
pub const BUILT_IN: [(&str, &str, &str, &str); 6] = [
    (
        "en",
        "{code} is your code to reset your password. Do not share it with anyone.",
        "Reset your password",
        "Hello,\n\nEnter this code to reset the password for {user}:\n\n    {code}\n\n\
         The code is valid for {minutes} minutes. Do not share it with anyone. If you did not request a \
         password reset, contact your helpdesk.\n",
    ),
    (
        "de",
        "{code} ist Ihr Code zum Zurücksetzen des Passworts. Geben Sie ihn nicht weiter.",
        "Passwort zurücksetzen",
        "Guten Tag,\n\num das Passwort von {user} zurückzusetzen, geben Sie diesen Code ein:\n\n    {code}\n\n\
         Er gilt {minutes} Minuten. Geben Sie ihn nicht weiter. Wenn Sie ihn nicht angefordert haben, \
         informieren Sie Ihren Helpdesk.\n",
    ),
    (
        "tr",
        "Parola sıfırlama kodunuz: {code}. Kimseyle paylaşmayın.",
        "Parolanızı sıfırlayın",
        "Merhaba,\n\n{user} hesabının parolasını sıfırlamak için bu kodu girin:\n\n    {code}\n\n\
         {minutes} dakika geçerlidir. Kimseyle paylaşmayın. Siz istemediyseniz yardım masasına bildirin.\n",
    ),
    (
        "fr",
        "{code} est votre code pour réinitialiser votre mot de passe. Ne le communiquez à personne.",
        "Réinitialisez votre mot de passe",
        "Bonjour,\n\npour réinitialiser le mot de passe de {user}, saisissez ce code :\n\n    {code}\n\n\
         Il est valable {minutes} minutes. Ne le communiquez à personne. Si vous ne l'avez pas demandé, \
         prévenez votre assistance.\n",
    ),
    (
        "es",
        "Código para restablecer su contraseña: {code}. No lo comparta.",
        "Restablezca su contraseña",
        "Hola:\n\npara restablecer la contraseña de {user}, introduzca este código:\n\n    {code}\n\n\
         Es válido durante {minutes} minutos. No lo comparta. Si no lo ha pedido, avise al soporte técnico.\n",
    ),
    (
        "it",
        "{code} è il codice per reimpostare la password. Non lo comunichi a nessuno.",
        "Reimposti la password",
        "Buongiorno,\n\nper reimpostare la password di {user}, inserisca questo codice:\n\n    {code}\n\n\
         Vale {minutes} minuti. Non lo comunichi a nessuno. Se non lo ha richiesto, avvisi l'assistenza.\n",
    ),
];
