using System;
using System.Collections.Generic;
using System.Linq;
using System.Security.Cryptography;
using System.Threading;

namespace Quorate.Adfs
{
    /// The agent API. Tries the nodes in turn, starting with the one that responded last. All requests are idempotent.
    sealed class Cluster
    {
        readonly Node[] nodes;
        readonly string credential;
        volatile int preferred;
        long checkInPeriod;

        public Cluster(Settings settings, Action<string> warn)
        {
            var trust = new Trust(settings.CaCertificates);
            nodes = settings.Servers.Select(server => new Node(server, trust.Problem, warn)).ToArray();
            credential = settings.Credential;
        }

        public static string RandomKey()
        {
            var key = new byte[32];
            using (var random = RandomNumberGenerator.Create()) random.GetBytes(key);
            return Convert.ToBase64String(key);
        }

        /// Returns the new machine's credential.
        public string Enrol(string token, string name) =>
            Post<Enrolled>("enrol", token, new Enrol { Name = name, Key = RandomKey() }).Credential;

        public LoginResult LogIn(Login login) => Post<LoginResult>("logins", credential, login);

        public void CheckIn(bool? enforced) =>
            Post<CheckedIn>("check-in", credential, new CheckIn { Enforced = enforced });

        /// Call this after a sign-in, which is the adapter's only evidence that a policy of AD FS requires MFA.
        public void CheckInIfDue()
        {
            var period = DateTime.UtcNow.Ticks / Limits.CheckInInterval.Ticks;
            if (Interlocked.Exchange(ref checkInPeriod, period) == period) return;
            try
            {
                CheckIn(enforced: true);
            }
            catch (ClusterException error)
            {
                Log.Failed(error);
            }
        }

        T Post<T>(string operation, string bearer, object request)
        {
            var failures = new List<ClusterException>();
            foreach (var index in Enumerable.Range(preferred, nodes.Length).Select(turn => turn % nodes.Length))
            {
                try
                {
                    var response = nodes[index].Post<T>("/agent/v1/" + operation, bearer, request);
                    preferred = index;
                    failures.ForEach(Log.FailedOver);
                    return response;
                }
                catch (ClusterException failure)
                {
                    // A quorum has confirmed this, so the other nodes would say the same.
                    if (failure.Explanation == Text.Revoked) throw;
                    failures.Add(failure);
                }
            }
            throw new ClusterException(
                failures.Any(failure => failure.Explanation == Text.Untrusted) ? Text.Untrusted : Text.Unavailable,
                string.Join(Environment.NewLine, failures.Select(failure => failure.Message)));
        }
    }

    /// A request that got no verdict. The message is for administrators, and the explanation is for the user.
    sealed class ClusterException : Exception
    {
        public readonly Text Explanation;

        public ClusterException(Text explanation, string message) : base(message)
        {
            Explanation = explanation;
        }
    }
}
