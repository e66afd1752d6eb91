using System;
using System.Linq;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.RegularExpressions;

namespace Quorate.Adfs
{
    /// Verifies the certificates of nodes. The cluster's CA can sign any name, so it is trusted only for the adapter's
    /// connections and never added to the certificate store of Windows.
    sealed class Trust
    {
        const string ServerAuthentication = "1.3.6.1.5.5.7.3.1";

        readonly byte[][] roots;

        /// Trusts only the root certificates in `pem`, or those of Windows if it is null or empty.
        public Trust(string pem)
        {
            if (string.IsNullOrEmpty(pem)) return;
            var blocks = Regex.Matches(pem, "-----BEGIN CERTIFICATE-----([^-]+)-----END").Cast<Match>();
            roots = blocks.Select(block => Convert.FromBase64String(block.Groups[1].Value)).ToArray();
            if (roots.Length == 0) throw new FormatException("The CA file contains no certificate in PEM format.");
        }

        /// Returns what is wrong with a certificate, or null if it is trusted.
        public string Problem(X509Certificate certificate, X509Chain presented, SslPolicyErrors errors)
        {
            if (roots != null) errors &= ~SslPolicyErrors.RemoteCertificateChainErrors;
            if (errors != SslPolicyErrors.None) return errors.ToString();
            return roots == null ? null : ChainProblem(new X509Certificate2(certificate), presented);
        }

        string ChainProblem(X509Certificate2 certificate, X509Chain presented)
        {
            using (var chain = new X509Chain())
            {
                var policy = chain.ChainPolicy;
                policy.RevocationMode = X509RevocationMode.NoCheck;
                policy.ApplicationPolicy.Add(new Oid(ServerAuthentication));
                foreach (var root in roots) policy.ExtraStore.Add(new X509Certificate2(root));
                foreach (var element in presented.ChainElements) policy.ExtraStore.Add(element.Certificate);
                // .NET Framework has no custom trust store. Allow an unknown root, and then compare it with ours.
                policy.VerificationFlags = X509VerificationFlags.AllowUnknownCertificateAuthority;
                var valid = chain.Build(certificate);
                var status = chain.ChainStatus.Aggregate(X509ChainStatusFlags.NoError, (all, one) => all | one.Status);
                if (!valid || (status & ~X509ChainStatusFlags.UntrustedRoot) != 0) return status.ToString();
                var last = chain.ChainElements[chain.ChainElements.Count - 1].Certificate.RawData;
                return roots.Any(root => root.SequenceEqual(last)) ? null : "issued by a different CA";
            }
        }
    }
}
