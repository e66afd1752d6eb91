// The declarations of AD FS that the adapter is compiled against. Never ship this assembly: on a server, the same name
// resolves to Microsoft's. Version 6.3 is the oldest with these interfaces, and the one that other adapters refer to.

using System;
using System.Collections.Generic;
using System.IO;
using System.Net;
using System.Security.Claims;

[assembly: System.Reflection.AssemblyVersion("6.3.0.0")]

namespace Microsoft.IdentityServer.Web.Authentication.External
{
    public interface IAuthenticationAdapter
    {
        IAuthenticationAdapterMetadata Metadata { get; }
        void OnAuthenticationPipelineLoad(IAuthenticationMethodConfigData configuration);
        void OnAuthenticationPipelineUnload();
        bool IsAvailableForUser(Claim identity, IAuthenticationContext context);
        IAdapterPresentation BeginAuthentication(
            Claim identity, HttpListenerRequest request, IAuthenticationContext context);
        IAdapterPresentation TryEndAuthentication(
            IAuthenticationContext context, IProofData form, HttpListenerRequest request, out Claim[] claims);
        IAdapterPresentation OnError(HttpListenerRequest request, ExternalAuthenticationException error);
    }

    public interface IAuthenticationAdapterMetadata
    {
        string AdminName { get; }
        string[] AuthenticationMethods { get; }
        int[] AvailableLcids { get; }
        Dictionary<int, string> Descriptions { get; }
        Dictionary<int, string> FriendlyNames { get; }
        string[] IdentityClaims { get; }
        bool RequiresIdentity { get; }
    }

    public interface IAdapterPresentation
    {
        string GetPageTitle(int lcid);
    }

    public interface IAdapterPresentationForm : IAdapterPresentation
    {
        string GetFormHtml(int lcid);
        string GetFormPreRenderHtml(int lcid);
    }

    // The adapter only calls the remaining types, so they have only the members that it uses.

    public interface IAuthenticationContext
    {
        Dictionary<string, object> Data { get; }
    }

    public interface IProofData
    {
        Dictionary<string, object> Properties { get; }
    }

    public interface IAuthenticationMethodConfigData
    {
        Stream Data { get; }
    }

    public class ExternalAuthenticationException : Exception { }
}
