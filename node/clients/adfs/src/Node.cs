// HTTPS requests to one node.
//
// The HTTP clients of .NET 4.6.2 take their TLS versions from a process-wide setting, which belongs to AD FS and can
// exclude TLS 1.2. So this class uses SslStream, with HTTP/1.0: a response has no chunks and ends with the connection.

using System;
using System.Diagnostics;
using System.IO;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.RegularExpressions;

namespace Quorate.Adfs
{
    /// Returns what is wrong with a certificate, or null if it is trusted.
    delegate string CertificateCheck(X509Certificate certificate, X509Chain presented, SslPolicyErrors errors);

    sealed class Node
    {
        readonly Uri url;
        readonly CertificateCheck check;
        readonly Action<string> warn;

        public Node(string server, CertificateCheck check, Action<string> warn)
        {
            if (!Uri.TryCreate(server, UriKind.Absolute, out url) || url.Scheme != "https" || url.PathAndQuery != "/")
                throw new FormatException($"{server} is not of the form https://HOST or https://HOST:PORT.");
            this.check = check;
            this.warn = warn;
        }

        /// Throws ClusterException unless the response has status 200 and is a T.
        public T Post<T>(string path, string bearer, object request)
        {
            var body = Json.Write(request);
            var head = $"POST {path} HTTP/1.0\r\nHost: {url.Authority}\r\nAuthorization: Bearer {bearer}\r\n"
                + $"Content-Type: application/json\r\nContent-Length: {body.Length}\r\n\r\n";
            string distrust = null;
            RemoteCertificateValidationCallback verify =
                (sender, certificate, chain, errors) => (distrust = check(certificate, chain, errors)) == null;
            try
            {
                return Parse<T>(Exchange(Encoding.ASCII.GetBytes(head), body, verify));
            }
            catch (Exception error) when (!(error is ClusterException))
            {
                if (distrust != null) throw Failure(Text.Untrusted, $"the certificate is not trusted ({distrust})");
                var cause = error.GetBaseException();
                throw Failure(Text.Unavailable, cause is ObjectDisposedException ? "timed out" : cause.Message);
            }
        }

        string Exchange(byte[] head, byte[] body, RemoteCertificateValidationCallback verify)
        {
            using (var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true })
            {
                var total = Stopwatch.StartNew();
                var connection = TimedStream.Connect(socket, url);
                using (var tls = new SslStream(connection, false, verify))
                {
                    tls.AuthenticateAsClient(url.IdnHost, null, SslProtocols.Tls12, checkCertificateRevocation: false);
                    WarnIfSlow(total.Elapsed - connection.Waited);
                    tls.Write(head);
                    tls.Write(body);
                    return Encoding.UTF8.GetString(new BinaryReader(tls).ReadBytes(Limits.ResponseBytes));
                }
            }
        }

        /// For a root CA that is not in its store, Windows asks Windows Update on every connection.
        void WarnIfSlow(TimeSpan verification)
        {
            if (verification < Limits.SlowVerification) return;
            warn($"Windows took {verification.TotalSeconds:0} seconds to verify the certificate of {url.Authority}, "
                + "so sign-ins can be slow or fail. This server probably cannot reach Windows Update. Allow that, or "
                + "enable the policy \"Turn off Automatic Root Certificates Update\".");
        }

        T Parse<T>(string response)
        {
            var parts = Regex.Match(response, @"^HTTP/1\.[01] (\d{3}).*?\r\n\r\n(.*)", RegexOptions.Singleline);
            if (!parts.Success) throw Failure(Text.Unavailable, "no HTTP response");
            string status = parts.Groups[1].Value, body = parts.Groups[2].Value;
            if (status == "401")
                throw Failure(Text.Revoked, "the machine is revoked, or the machine token is not valid");
            if (status != "200") throw Failure(Text.Unavailable, $"status {status}: {body}");
            return Json.Read<T>(new MemoryStream(Encoding.UTF8.GetBytes(body)));
        }

        ClusterException Failure(Text explanation, string detail) =>
            new ClusterException(explanation, $"{url.Authority}: {detail}");
    }
}
