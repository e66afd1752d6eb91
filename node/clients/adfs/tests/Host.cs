// A stand-in for one AD FS server: mono Host.exe URL TYPE_NAME SETTINGS_FILE
//
// GET /?user=NAME starts a sign-in as if the password had been correct, and `lcid` sets the language. As in AD FS, the
// context travels in the form, so that any server can take the next post. Unlike in AD FS, it is not encrypted.

using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Net;
using System.Security.Claims;
using System.Text;
using System.Web;
using Microsoft.IdentityServer.Web.Authentication.External;

static class Host
{
    const string Head = "<!doctype html><meta charset='utf-8'><style>body { font: 15px sans-serif; width: 350px }"
        + " .block { display: block } .fullWidth { width: 100% } .groupMargin, .submitMargin { margin: 1em 0 }</style>";

    static void Main(string[] arguments)
    {
        var adapter = (IAuthenticationAdapter)Activator.CreateInstance(Type.GetType(arguments[1], true));
        adapter.OnAuthenticationPipelineLoad(new Configuration { Data = File.OpenRead(arguments[2]) });
        var listener = new HttpListener { Prefixes = { arguments[0] } };
        listener.Start();
        while (true)
        {
            var http = listener.GetContext();
            var html = http.Request.Url.AbsolutePath == "/" ? Respond(adapter, http.Request) : "";
            http.Response.ContentType = "text/html";
            http.Response.Close(Encoding.UTF8.GetBytes(Head + html), true);
        }
    }

    static string Respond(IAuthenticationAdapter adapter, HttpListenerRequest request)
    {
        var context = new Context();
        IAdapterPresentation page;
        if (request.HttpMethod == "GET")
        {
            var identity = new Claim(adapter.Metadata.IdentityClaims[0], request.QueryString["user"]);
            context.Data = new Dictionary<string, object> { ["identity"] = identity.Value };
            page = adapter.BeginAuthentication(identity, request, context);
        }
        else
        {
            var form = new Form { Properties = Decode(new StreamReader(request.InputStream).ReadToEnd()) };
            context.Data = Decode((string)form.Properties["Context"]);
            Claim[] claims;
            page = adapter.TryEndAuthentication(context, form, request, out claims);
            if (page == null) return SignedIn(adapter, context, claims.Single());
            if (claims.Any()) throw new InvalidOperationException("a claim came with a page");
        }
        var lcid = int.Parse(request.QueryString["lcid"] ?? "1033");
        var html = ((IAdapterPresentationForm)page).GetFormHtml(lcid);
        return $"<title>{page.GetPageTitle(lcid)}</title><h1>{adapter.Metadata.FriendlyNames[1033]}</h1>"
            + html.Replace("%AuthMethod%", "Quorate").Replace("%Context%", Encode(context.Data));
    }

    static string SignedIn(IAuthenticationAdapter adapter, Context context, Claim claim)
    {
        if (claim.Type != "http://schemas.microsoft.com/ws/2008/06/identity/claims/authenticationmethod"
            || !adapter.Metadata.AuthenticationMethods.Contains(claim.Value))
            throw new InvalidOperationException($"AD FS would refuse the claim {claim}");
        return $"Signed in as {context.Data["identity"]}.";
    }

    static string Encode(Dictionary<string, object> fields) =>
        string.Join("&", fields.Select(field => field.Key + "=" + Uri.EscapeDataString((string)field.Value)));

    static Dictionary<string, object> Decode(string query)
    {
        var fields = HttpUtility.ParseQueryString(query);
        return fields.AllKeys.ToDictionary(name => name, name => (object)fields[name]);
    }

    sealed class Configuration : IAuthenticationMethodConfigData
    {
        public Stream Data { get; set; }
    }

    sealed class Context : IAuthenticationContext
    {
        public Dictionary<string, object> Data { get; set; }
    }

    sealed class Form : IProofData
    {
        public Dictionary<string, object> Properties { get; set; }
    }
}
