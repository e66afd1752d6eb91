using System;
using System.Linq;

namespace Quorate.Adfs
{
    /// A text for users, in English, German, French, Italian, Spanish and Turkish.
    sealed class Text
    {
        /// The low bits of a Windows locale ID (LCID) are the language, without the region.
        const int LanguageMask = 0x3ff;
        static readonly int[] Locales = { 1033, 1031, 1036, 1040, 3082, 1055 };
        static readonly int[] Languages = Locales.Select(lcid => lcid & LanguageMask).ToArray();

        readonly string[] translations;

        Text(string en, string de, string fr, string it, string es, string tr)
        {
            translations = new[] { en, de, fr, it, es, tr };
        }

        public static int[] Lcids => Locales.Concat(Languages).ToArray();

        /// Falls back to English.
        public string In(int lcid) => translations[Math.Max(0, Array.IndexOf(Languages, lcid & LanguageMask))];

        public static Text OfMethod(string method)
        {
            switch (method)
            {
                case "push": return Push;
                case "sms": return Sms;
                case "email": return Email;
                case "voice": return Voice;
                default: return OtherMethod;
            }
        }

        public static readonly Text Title = new Text(
            "Additional verification",
            "Zusätzliche Überprüfung",
            "Vérification supplémentaire",
            "Verifica aggiuntiva",
            "Verificación adicional",
            "Ek doğrulama");

        public static readonly Text Continue = new Text(
            "Continue", "Weiter", "Continuer", "Continua", "Continuar", "Devam et");

        public static readonly Text TryAgain = new Text(
            "Try again", "Erneut versuchen", "Réessayer", "Riprova", "Reintentar", "Yeniden dene");

        public static readonly Text EnterCode = new Text(
            "Enter your code",
            "Geben Sie Ihren Code ein",
            "Saisissez votre code",
            "Inserisca il codice",
            "Introduzca su código",
            "Kodunuzu girin");

        public static readonly Text EnterPin = new Text(
            "Enter your PIN followed by your code",
            "Geben Sie Ihre PIN und direkt danach Ihren Code ein",
            "Saisissez votre PIN suivi de votre code",
            "Inserisca il PIN seguito dal codice",
            "Introduzca su PIN seguido de su código",
            "PIN’inizi ve ardından kodunuzu girin");

        public static readonly Text RecoveryCode = new Text(
            "Recovery code",
            "Wiederherstellungscode",
            "Code de récupération",
            "Codice di recupero",
            "Código de recuperación",
            "Kurtarma kodu");

        public static readonly Text UseCode = new Text(
            "Enter a code instead",
            "Stattdessen einen Code eingeben",
            "Saisir plutôt un code",
            "Inserisci invece un codice",
            "Introducir un código en su lugar",
            "Bunun yerine kod gir");

        public static readonly Text Choose = new Text(
            "Choose a sign-in method.",
            "Wählen Sie eine Anmeldemethode.",
            "Choisissez une méthode de connexion.",
            "Scelga un metodo di accesso.",
            "Elija un método de inicio de sesión.",
            "Bir giriş yöntemi seçin.");

        public static readonly Text SentTo = new Text(
            "We sent a message to {0}.",
            "Wir haben eine Nachricht an {0} gesendet.",
            "Nous avons envoyé un message à {0}.",
            "Abbiamo inviato un messaggio a {0}.",
            "Hemos enviado un mensaje a {0}.",
            "Şuraya bir mesaj gönderdik: {0}.");

        public static readonly Text Waiting = new Text(
            "Waiting for the sign-in to be approved…",
            "Warten auf die Bestätigung der Anmeldung…",
            "En attente de l’approbation de la connexion…",
            "In attesa dell’approvazione dell’accesso…",
            "Esperando la aprobación del inicio de sesión…",
            "Girişin onaylanması bekleniyor…");

        public static readonly Text EnterNumber = new Text(
            "Open the sign-in request on your device and enter this number:",
            "Öffnen Sie die Anmeldeanfrage auf Ihrem Gerät und geben Sie diese Zahl ein:",
            "Ouvrez la demande de connexion sur votre appareil et saisissez ce nombre :",
            "Apra la richiesta di accesso sul suo dispositivo e inserisca questo numero:",
            "Abra la solicitud de inicio de sesión en su dispositivo e introduzca este número:",
            "Cihazınızda giriş isteğini açın ve bu sayıyı girin:");

        public static readonly Text Rejected = new Text(
            "The code was incorrect, or the sign-in was not approved.",
            "Der Code war falsch, oder die Anmeldung wurde nicht bestätigt.",
            "Le code est incorrect ou la connexion n’a pas été approuvée.",
            "Il codice è errato o l’accesso non è stato approvato.",
            "El código es incorrecto o no se aprobó el inicio de sesión.",
            "Kod yanlış veya giriş onaylanmadı.");

        public static readonly Text Unavailable = new Text(
            "The sign-in service is unavailable right now.",
            "Der Anmeldedienst ist zurzeit nicht verfügbar.",
            "Le service de connexion est actuellement indisponible.",
            "Il servizio di accesso non è al momento disponibile.",
            "El servicio de inicio de sesión no está disponible en este momento.",
            "Giriş hizmeti şu anda kullanılamıyor.");

        public static readonly Text Untrusted = new Text(
            "The certificate of the sign-in service is not trusted. Contact your administrator.",
            "Das Zertifikat des Anmeldedienstes ist nicht vertrauenswürdig. Wenden Sie sich an Ihren Administrator.",
            "Le certificat du service de connexion n’est pas fiable. Contactez votre administrateur.",
            "Il certificato del servizio di accesso non è attendibile. Contatti l’amministratore.",
            "El certificado del servicio de inicio de sesión no es de confianza. Contacte con su administrador.",
            "Giriş hizmetinin sertifikasına güvenilmiyor. Yöneticinize başvurun.");

        public static readonly Text Revoked = new Text(
            "This server is no longer allowed to verify sign-ins. Contact your administrator.",
            "Dieser Server darf keine Anmeldungen mehr prüfen. Wenden Sie sich an Ihren Administrator.",
            "Ce serveur n’est plus autorisé à vérifier les connexions. Contactez votre administrateur.",
            "Questo server non è più autorizzato a verificare gli accessi. Contatti l’amministratore.",
            "Este servidor ya no está autorizado a verificar inicios de sesión. Contacte con su administrador.",
            "Bu sunucunun artık girişleri doğrulama izni yok. Yöneticinize başvurun.");

        public static readonly Text NotConfigured = new Text(
            "Additional verification is not set up correctly. Contact your administrator.",
            "Die zusätzliche Überprüfung ist nicht richtig eingerichtet. Wenden Sie sich an Ihren Administrator.",
            "La vérification supplémentaire est mal configurée. Contactez votre administrateur.",
            "La verifica aggiuntiva non è configurata correttamente. Contatti l’amministratore.",
            "La verificación adicional no está bien configurada. Contacte con su administrador.",
            "Ek doğrulama doğru yapılandırılmamış. Yöneticinize başvurun.");

        public static readonly Text StartAgain = new Text(
            "This sign-in cannot continue. Return to the app and sign in again.",
            "Diese Anmeldung kann nicht fortgesetzt werden. Melden Sie sich in der App erneut an.",
            "Cette connexion ne peut pas continuer. Revenez à l’application et reconnectez-vous.",
            "Impossibile continuare. Torni all’app e acceda di nuovo.",
            "No se puede continuar. Vuelva a la aplicación e inicie sesión de nuevo.",
            "Bu giriş sürdürülemiyor. Uygulamaya dönüp yeniden giriş yapın.");

        static readonly Text Push = new Text(
            "Send a request to your phone",
            "Anfrage an Ihr Telefon senden",
            "Envoyer une demande à votre téléphone",
            "Invia una richiesta al telefono",
            "Enviar una solicitud al teléfono",
            "Telefona istek gönder");

        static readonly Text Sms = new Text(
            "Send a text message", "SMS senden", "Envoyer un SMS", "Invia un SMS", "Enviar un SMS", "SMS gönder");

        static readonly Text Email = new Text(
            "Send an email",
            "E-Mail senden",
            "Envoyer un e-mail",
            "Invia un’email",
            "Enviar un correo",
            "E-posta gönder");

        static readonly Text Voice = new Text(
            "Get a call",
            "Anruf erhalten",
            "Recevoir un appel",
            "Ricevi una chiamata",
            "Recibir una llamada",
            "Arama al");

        static readonly Text OtherMethod = new Text(
            "Use another method",
            "Andere Methode verwenden",
            "Utiliser une autre méthode",
            "Usa un altro metodo",
            "Usar otro método",
            "Başka bir yöntem kullan");
    }
}
