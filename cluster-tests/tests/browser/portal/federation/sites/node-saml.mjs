// A web application that uses node-saml.

import { SAML } from "@node-saml/node-saml";

import { read, serve } from "./serve.mjs";

const { SITE, ISSUER } = process.env;
const metadata = read("idp.xml");
const locationOf = (service) => metadata.match(`${service} [^>]*Location="([^"]+)"`)[1];
const saml = new SAML({
  issuer: SITE,
  callbackUrl: `${SITE}/acs`,
  logoutCallbackUrl: `${SITE}/slo`,
  privateKey: read("sp.key"),
  decryptionPvk: read("sp.key"),
  idpIssuer: `${ISSUER}/saml/metadata`,
  idpCert: metadata.match(/X509Certificate>([^<]+)/)[1],
  entryPoint: locationOf("SingleSignOnService"),
  logoutUrl: locationOf("SingleLogoutService"),
});
let user;

serve({
  "/metadata": () => saml.generateServiceProviderMetadata(read("sp.pem"), read("sp.pem")),
  "/private/": async () =>
    user ? { nameID: user.nameID, ...user.attributes } : new URL(await saml.getAuthorizeUrlAsync("", undefined, {})),
  "/acs": async (_url, form) => {
    user = (await saml.validatePostResponseAsync(form)).profile;
    return new URL("/private/", SITE);
  },
  "/logout": async () => new URL(await saml.getLogoutUrlAsync(user, "", {})),
  "/slo": async (_url, form) => {
    if (form.SAMLResponse) {
      if ((await saml.validatePostResponseAsync(form)).loggedOut) user = undefined;
      return new URL(SITE);
    }
    const { profile } = await saml.validatePostRequestAsync(form);
    if (profile.nameID === user.nameID && profile.sessionIndex === user.sessionIndex) user = undefined;
    return new URL(await saml.getLogoutResponseUrlAsync(profile, form.RelayState, {}, !user));
  },
});
