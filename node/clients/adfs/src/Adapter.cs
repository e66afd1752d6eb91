// The MFA adapter that AD FS loads. AD FS has checked the password and names the user; the cluster decides the rest.
//
// One instance serves all sign-ins in parallel, and successive posts can reach different servers of a farm. So a
// sign-in lives entirely in AD FS's context, and the whole farm shares one machine credential.
//
// Implement AD FS's interfaces with public members only. AD FS 2019 moved some members to a base interface, and
// explicit implementations would not load there.

using System;
using System.Net;
using System.Security.Claims;
using Microsoft.IdentityServer.Web.Authentication.External;

// AD FS stores this version when the adapter is registered, so it never changes. The release is the file version.
[assembly: System.Reflection.AssemblyVersion("1.0.0.0")]
[assembly: System.Runtime.Versioning.TargetFramework(".NETFramework,Version=v4.6.2")]

namespace Quorate.Adfs
{
    public sealed class Adapter : IAuthenticationAdapter
    {
        Proxies proxies;
        Cluster cluster;

        public IAuthenticationAdapterMetadata Metadata => new AdapterMetadata();

        public void OnAuthenticationPipelineLoad(IAuthenticationMethodConfigData configuration)
        {
            try
            {
                var settings = Json.Read<Settings>(configuration.Data);
                proxies = new Proxies(settings);
                cluster = new Cluster(settings, Log.SlowVerification);
                Log.Loaded(settings);
                if (settings.ProxyWarning != null) Log.UnknownProxies(settings.ProxyWarning);
            }
            catch (Exception error)
            {
                // Stay loaded, so that users get an explanation and sign-ins without MFA are not affected.
                Log.InvalidSettings(error);
            }
        }

        public void OnAuthenticationPipelineUnload() { }

        public bool IsAvailableForUser(Claim identity, IAuthenticationContext context) => true;

        public IAdapterPresentation BeginAuthentication(
            Claim identity, HttpListenerRequest request, IAuthenticationContext context)
        {
            if (cluster == null) return Page.Error(Text.NotConfigured);
            var signIn = new SignIn(identity.Value, proxies.ClientAddress(request));
            Page page;
            // AD FS takes no claim at this point. The next post repeats the request and gets the same verdict.
            if (signIn.Continue(cluster, null, out page)) page = Page.Continuing();
            signIn.Save(context);
            return page;
        }

        public IAdapterPresentation TryEndAuthentication(
            IAuthenticationContext context, IProofData form, HttpListenerRequest request, out Claim[] claims)
        {
            claims = new Claim[0];
            if (cluster == null) return Page.Error(Text.NotConfigured);
            var signIn = SignIn.Take(context);
            if (signIn == null) return Page.Error(Text.StartAgain);
            Page page;
            if (!signIn.Continue(cluster, form, out page))
            {
                signIn.Save(context);
                return page;
            }
            cluster.CheckInIfDue();
            claims = new[] { new Claim(ClaimTypes.AuthenticationMethod, AdapterMetadata.Method) };
            return null;
        }

        public IAdapterPresentation OnError(HttpListenerRequest request, ExternalAuthenticationException error)
        {
            Log.Failed(error);
            return Page.Error(Text.StartAgain);
        }
    }
}
