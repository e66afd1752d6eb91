using System;
using System.IO;
using System.Runtime.Serialization;
using System.Text.RegularExpressions;

namespace Quorate.Adfs
{
    /// The farm's settings, which AD FS stores and replicates. The public members are for Set-QuorateAdfs.ps1.
    [DataContract]
    public sealed class Settings
    {
        /// The URLs of the nodes.
        [DataMember(Name = "servers")] public string[] Servers { get; set; }
        /// Root certificates in PEM format. If there are none, those of Windows apply.
        [DataMember(Name = "ca_certificates")] public string CaCertificates { get; set; }
        /// The IP addresses of the proxies in front of AD FS that set X-Forwarded-For.
        [DataMember(Name = "trusted_proxies")] public string[] TrustedProxies { get; set; } = new string[0];
        /// The IP addresses of the Web Application Proxy servers; null if no one has said whether there are any.
        [DataMember(Name = "web_application_proxies")] public string[] WebApplicationProxies { get; set; }
        [DataMember(Name = "credential")] internal string Credential { get; set; }

        /// What Enrol or Verify found wrong with this server, even if they failed; null if nothing.
        public string Warning { get; private set; }

        /// What to do if the settings do not say which kind the proxies are; otherwise null.
        public string ProxyWarning => WebApplicationProxies != null || TrustedProxies.Length == 0 ? null
            : "Browsers can hide their address. Run Set-QuorateAdfs.ps1 with -WebApplicationProxy and the addresses of "
                + "these servers, or with -WebApplicationProxy @() if you have none.";

        public static Settings Load(string path) => Json.Read<Settings>(new MemoryStream(File.ReadAllBytes(path)));

        public void Save(string path) => File.WriteAllBytes(path, Json.Write(this));

        /// Exchanges a machine token for the farm's credential.
        public void Enrol(string token, string name)
        {
            if (!Regex.IsMatch(token.Trim(), "^[!-~]+$")) throw new FormatException("This is not a machine token.");
            Credential = Validate().Enrol(token.Trim(), name);
        }

        /// Throws an exception unless a node accepts a request with these settings.
        public void Verify() => Validate().CheckIn(enforced: null);

        Cluster Validate()
        {
            // The constructors throw for invalid values.
            new Proxies(this);
            return new Cluster(this, warning => Warning = warning);
        }
    }
}
