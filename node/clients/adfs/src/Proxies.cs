using System;
using System.Collections.Generic;
using System.Linq;
using System.Net;
using System.Text.RegularExpressions;

namespace Quorate.Adfs
{
    /// The proxies in front of AD FS. Each kind sets one header, and passes on whatever a browser puts in the other.
    sealed class Proxies
    {
        /// The peer of a Web Application Proxy (MS-ADFSPIP, section 2.2.1.5).
        const string ProxyClientHeader = "X-MS-ADFS-Proxy-Client-IP";

        /// The proxies that append their peer to X-Forwarded-For.
        readonly IPAddress[] forwarding;
        readonly IPAddress[] webApplicationProxies;
        /// Whether `forwarding` may contain Web Application Proxy servers, because the settings do not say.
        readonly bool areKindsUnknown;

        public Proxies(Settings settings)
        {
            areKindsUnknown = settings.WebApplicationProxies == null;
            webApplicationProxies = ParseAll(settings.WebApplicationProxies ?? new string[0]);
            forwarding = ParseAll(settings.TrustedProxies).Except(webApplicationProxies).ToArray();
        }

        /// The nearest address that is not a listed proxy. Returns null if a proxy does not name its client, because
        /// the proxy's own address would make the user appear to be on the internal network.
        public string ClientAddress(HttpListenerRequest request)
        {
            var peer = Parse(request.RemoteEndPoint?.Address.ToString() ?? "");
            if (!IsListed(peer)) return peer?.ToString();
            var forwarded = new Stack<string>((request.Headers["X-Forwarded-For"] ?? "").Split(','));
            var header = request.Headers[ProxyClientHeader];
            var proxyClient = Parse(header ?? "");

            var client = SkipForwarding(peer, forwarded);
            if (webApplicationProxies.Contains(client))
                client = SkipForwarding(proxyClient, forwarded);
            // A Web Application Proxy that is not listed as one may have passed on the browser's X-Forwarded-For.
            else if (areKindsUnknown && header != null && !forwarding.Contains(proxyClient)
                && !Equals(proxyClient, client))
                return null;
            return IsListed(client) ? null : client?.ToString();
        }

        bool IsListed(IPAddress address) => forwarding.Contains(address) || webApplicationProxies.Contains(address);

        IPAddress SkipForwarding(IPAddress hop, Stack<string> forwarded)
        {
            while (forwarding.Contains(hop)) hop = forwarded.Count > 0 ? Parse(forwarded.Pop()) : null;
            return hop;
        }

        static IPAddress[] ParseAll(string[] addresses)
        {
            var parsed = addresses.Select(Parse).ToArray();
            var invalid = Array.IndexOf(parsed, null);
            if (invalid >= 0) throw new FormatException($"The proxy {addresses[invalid]} is not an IP address.");
            return parsed;
        }

        /// Drops the port and the scope. Returns null if the text is not an address.
        static IPAddress Parse(string text)
        {
            IPAddress address;
            if (!IPAddress.TryParse(Regex.Replace(text.Trim(), @"^([\d.]+):\d+$", "$1"), out address)) return null;
            return address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : new IPAddress(address.GetAddressBytes());
        }
    }
}
