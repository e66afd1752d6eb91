using System.Collections.Generic;
using System.Linq;
using System.Security.Claims;
using Microsoft.IdentityServer.Web.Authentication.External;

namespace Quorate.Adfs
{
    /// What AD FS stores when the adapter is registered. After a change here, every farm has to register it again.
    public sealed class AdapterMetadata : IAuthenticationAdapterMetadata
    {
        internal const string Method = "http://schemas.microsoft.com/ws/2012/12/authmethod/otp";

        public string AdminName => "Quorate";
        public string[] AuthenticationMethods => new[] { Method };
        public int[] AvailableLcids => Text.Lcids;
        public Dictionary<int, string> Descriptions => Text.Lcids.ToDictionary(lcid => lcid, Text.Title.In);
        public Dictionary<int, string> FriendlyNames => Text.Lcids.ToDictionary(lcid => lcid, lcid => AdminName);
        // DOMAIN\user, because the first part of a UPN can be the account name of a different user.
        public string[] IdentityClaims => new[] { ClaimTypes.WindowsAccountName };
        public bool RequiresIdentity => true;
    }
}
