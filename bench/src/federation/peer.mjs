// oidc-provider with opaque access tokens and refresh rotation. Reads settings.json, and writes ready.json.

import { generateKeyPairSync } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:https';
import Provider from 'oidc-provider';

const { port, tls, secret, algorithms, users } = JSON.parse(readFileSync('settings.json'));

// The bundled memory adapter would be unfair to the peer: it walks all tokens of a grant at every refresh. It also
// keeps only 1,000 entries, so it would forget one workload's grants during another.
class MapAdapter {
  entries = new Map();
  async upsert(id, payload) { this.entries.set(id, payload); }
  async find(id) { return this.entries.get(id); }
  async consume(id) { this.entries.get(id).consumed = Math.floor(Date.now() / 1000); }
}

const pairs = [generateKeyPairSync('rsa', { modulusLength: 2048 }), generateKeyPairSync('ec', { namedCurve: 'P-256' })];
const keySet = (half) => ({ keys: pairs.map((pair) => pair[half].export({ format: 'jwk' })) });
const authentication = { client_secret: secret, token_endpoint_auth_method: 'client_secret_post' };
const provider = new Provider('https://localhost', {
  adapter: MapAdapter,
  jwks: keySet('privateKey'),
  clients: [
    { ...authentication, client_id: 'agent', grant_types: ['client_credentials'], response_types: [] },
    ...algorithms.map((algorithm) => ({
      ...authentication,
      client_id: algorithm,
      grant_types: ['authorization_code', 'refresh_token'],
      redirect_uris: ['https://app.localhost/callback'],
      id_token_signed_response_alg: algorithm,
    })),
  ],
  features: { clientCredentials: { enabled: true }, devInteractions: { enabled: false } },
  findAccount: (_, accountId) => ({ accountId, claims: () => ({ sub: accountId }) }),
  rotateRefreshToken: true,
  ttl: { AccessToken: 600, ClientCredentials: 600, IdToken: 600, Grant: 86400, RefreshToken: 86400 },
});

// What a sign-in would leave behind.
async function signIn(clientId, accountId) {
  const grant = new provider.Grant({ clientId, accountId });
  grant.addOIDCScope('openid');
  const [client, grantId] = [await provider.Client.find(clientId), await grant.save()];
  const token = new provider.RefreshToken({ client, accountId, grantId, scope: 'openid', gty: 'authorization_code' });
  return { refresh_token: await token.save() };
}

const tokens = {};
for (const algorithm of algorithms) {
  tokens[algorithm] = await Promise.all(Array.from({ length: users }, (_, n) => signIn(algorithm, `web${n}`)));
}

const { version } = JSON.parse(readFileSync('node_modules/oidc-provider/package.json'));
createServer(tls, provider.callback()).listen(port, '127.0.0.1', () => {
  const versions = `oidc-provider ${version} on Node.js ${process.versions.node}`;
  writeFileSync('ready.json', JSON.stringify({ versions, tokens, key_set: JSON.stringify(keySet('publicKey')) }));
});
