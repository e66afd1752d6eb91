// A web application and a device that use openid-client.

import * as client from "openid-client";

import { serve } from "./serve.mjs";

const { SITE, ISSUER, CLIENT_ID, CLIENT_SECRET } = process.env;
const scope = "openid profile email";
const config = await client.discovery(new URL(ISSUER), CLIENT_ID, CLIENT_SECRET);
// Without this, the library relies on TLS and does not verify the signatures of ID tokens.
client.enableNonRepudiationChecks(config);
let checks, tokens, device;

async function signIn() {
  checks = {
    pkceCodeVerifier: client.randomPKCECodeVerifier(),
    expectedState: client.randomState(),
    expectedNonce: client.randomNonce(),
  };
  return client.buildAuthorizationUrl(config, {
    scope,
    redirect_uri: `${SITE}/private/callback`,
    code_challenge: await client.calculatePKCECodeChallenge(checks.pkceCodeVerifier),
    code_challenge_method: "S256",
    state: checks.expectedState,
    nonce: checks.expectedNonce,
  });
}

async function keep(granted) {
  tokens = await granted;
  return new URL("/private/", SITE);
}

serve({
  "/private/": () => tokens?.claims() ?? signIn(),
  "/private/callback": (url) => keep(client.authorizationCodeGrant(config, url, checks)),
  "/refresh": () => keep(client.refreshTokenGrant(config, tokens.refresh_token)),
  "/userinfo": () => client.fetchUserInfo(config, tokens.access_token, tokens.claims().sub),
  "/introspect": () => client.tokenIntrospection(config, tokens.access_token),
  // The tokens are kept, so that a test can try them afterwards.
  "/logout": () =>
    client.buildEndSessionUrl(config, { id_token_hint: tokens.id_token, post_logout_redirect_uri: `${SITE}/` }),
  "/device": async () => JSON.stringify((device = await client.initiateDeviceAuthorization(config, { scope }))),
  // The user has already answered, so the first poll need not wait.
  "/device/poll": () => keep(client.pollDeviceAuthorizationGrant(config, { ...device, interval: 0 })),
});
