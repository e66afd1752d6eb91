// A web server for one visitor. A route returns a URL to redirect to, a text, or values to show as NAME=VALUE.

import dns from "node:dns";
import { readFileSync } from "node:fs";
import { createServer } from "node:https";
import { text } from "node:stream/consumers";

// Unlike browsers and curl, the system's resolver may not know the names under localhost.
const { lookup } = dns;
dns.lookup = (_name, ...rest) => lookup("127.0.0.1", ...rest);

export const read = (file) => readFileSync(file, "utf8");

export function serve(routes) {
  const all = { "/": () => "Public page", "/favicon.ico": () => "", ...routes };
  const server = createServer({ cert: read("tls.pem"), key: read("tls.pem.key") }, async (request, response) => {
    const url = new URL(request.url, process.env.SITE);
    response.setHeader("content-type", "text/plain; charset=utf-8");
    try {
      const result = await all[url.pathname](url, Object.fromEntries(new URLSearchParams(await text(request))));
      if (result instanceof URL) response.writeHead(302, { location: result.href }).end();
      else response.end(typeof result === "string" ? result : lines(result));
    } catch (error) {
      // An OAuth error needs no more than its code.
      if (!error.error) console.error(error);
      response.end(lines({ error: error.error ?? error.message }));
    }
  });
  server.listen(process.env.PORT, "127.0.0.1");
}

function lines(values) {
  return Object.entries(values).map(([name, value]) => `${name}=${value}\n`).join("");
}
