using System;
using System.IO;
using System.Linq;
using System.Runtime.Serialization;
using System.Security.Cryptography;
using System.Text;
using Microsoft.IdentityServer.Web.Authentication.External;

namespace Quorate.Adfs
{
    /// One user's conversation with the cluster. Between posts it is kept in the context, which AD FS encrypts. The
    /// form supplies only a code or a button, and any of its fields can be missing.
    [DataContract]
    sealed class SignIn
    {
        const string ContextKey = "Quorate";

        [DataMember] string user;
        [DataMember] string address;
        /// The latest challenge, or null before the first.
        [DataMember] Challenge challenge;
        /// An answer that has no verdict yet and has to be sent again, or null.
        [DataMember] string pending;
        /// A secret that is new for each challenge.
        [DataMember] string nonce;

        public SignIn(string user, string address)
        {
            this.user = user;
            this.address = address;
            Advance(null);
        }

        /// Removes the sign-in from the context. Returns null if there is none.
        public static SignIn Take(IAuthenticationContext context)
        {
            object saved;
            if (!context.Data.TryGetValue(ContextKey, out saved)) return null;
            context.Data.Remove(ContextKey);
            return Json.Read<SignIn>(new MemoryStream(Convert.FromBase64String((string)saved)));
        }

        public void Save(IAuthenticationContext context)
        {
            context.Data[ContextKey] = Convert.ToBase64String(Json.Write(this));
        }

        /// Returns true if the cluster has accepted the user. Otherwise, `page` is what to show next.
        public bool Continue(Cluster cluster, IProofData form, out Page page)
        {
            pending = Answer(form);
            if (pending == null)
            {
                page = Page.Code(challenge);
                return false;
            }
            try
            {
                var result = cluster.LogIn(Request());
                var accepted = result.Verdict == "accepted";
                page = accepted ? null : Handle(result);
                return accepted;
            }
            catch (ClusterException error)
            {
                Log.Failed(error);
                page = Page.Retry(error.Explanation);
                return false;
            }
        }

        /// What to send to the cluster, or null if the user has to enter a code first.
        string Answer(IProofData form)
        {
            if (challenge == null) return "";
            if (Field(form, Page.UseCodeField) != "") return null;
            var choice = challenge.Choices.Where((_, index) => Field(form, Page.ChoiceField + index) != "");
            if (choice.Any()) return choice.First().Answer;
            var code = Field(form, Page.CodeField);
            if (code != "") return Encoding.UTF8.GetByteCount(code) <= Limits.TypedBytes ? code : null;
            return pending ?? (challenge.Waits ? "" : null);
        }

        Login Request()
        {
            using (var hmac = new HMACSHA256(Encoding.UTF8.GetBytes(nonce)))
            {
                // The same answer gets the same key, so a double click does not count as a reused code.
                var key = Convert.ToBase64String(hmac.ComputeHash(Encoding.UTF8.GetBytes(pending)));
                var state = challenge?.State;
                return new Login { User = user, Address = address, State = state, Typed = pending, Key = key };
            }
        }

        Page Handle(LoginResult result)
        {
            if (result.Verdict == "waiting") return Page.Waiting(challenge);
            Advance(result.Verdict == "challenge" ? result.Challenge : null);
            // A new attempt can send a push request or a message, so only the user starts it.
            if (challenge == null) return Page.Retry(Text.Rejected, result.Message);
            return challenge.Waits ? Page.Waiting(challenge) : Page.Code(challenge);
        }

        void Advance(Challenge next)
        {
            challenge = next;
            pending = null;
            nonce = Cluster.RandomKey();
        }

        static string Field(IProofData form, string name)
        {
            object value = null;
            form?.Properties?.TryGetValue(name, out value);
            return (value as string ?? "").Trim();
        }
    }
}
