// Follows the links of the console from within a page, which is much faster than opening each of them.

// Addresses of one kind differ only in IDs, numbers, roles and their query.
function kindOf(url) {
  const path = url.pathname.replace(/\/([a-z]+-[0-9a-f]{16}|\d+|(?<=roles\/)\w+)(?=\/|$)/g, "/one");
  // Each protocol has its own form for a new client.
  const protocol = url.searchParams.get("protocol");
  if (protocol) return `${path}/${protocol}`;
  return path + (isChosenForm(url) ? "/form" : "");
}

// Some objects are made in two steps at one path: the choice of a kind, then its form.
function isChosenForm(url) {
  return url.pathname.endsWith("/new") && url.searchParams.has("kind");
}

// A form is sent without its token: the gate judges the role first, and then carries nothing out.
function request({ method, address }) {
  return fetch(address, method === "post" ? { method, body: new URLSearchParams() } : {});
}

async function statuses(stops) {
  const found = [];
  for (const stop of stops) found.push((await request(stop)).status);
  return found;
}

function waysOn(page) {
  const links = [...page.querySelectorAll("a[href]")].map((link) => ["get", link.getAttribute("href")]);
  const buttons = [...page.querySelectorAll("button:enabled")].filter((one) => one.form && one.type === "submit");
  const updates = [...page.querySelectorAll("[hx-post]")].map((part) => ["post", part.getAttribute("hx-post")]);
  return [...links, ...buttons.flatMap(waysOf), ...updates];
}

function waysOf(button) {
  const setting = (name) => button.getAttribute(`form${name}`) ?? button.form.getAttribute(name) ?? "";
  if (setting("method") === "post") return [["post", setting("action")]];
  const query = new URLSearchParams(new FormData(button.form, button));
  return button.form.checkValidity() ? [["get", `${setting("action")}?${query}`]] : [];
}

async function crawl(starts, samples) {
  const stops = [];
  const seen = new Map();
  const add = (method, target, from) => {
    const url = new URL(target, location.origin + from);
    // The manual has tests of its own.
    if (url.origin !== location.origin || /^\/(sign-|language|manual)/.test(url.pathname)) return;
    const [kind, address] = [kindOf(url), url.pathname + url.search];
    const key = `${method} ${kind} ${[...url.searchParams.keys()].sort()}`;
    const alike = seen.get(key) ?? [];
    // Lists combine their filters without end.
    const isCombined = url.searchParams.size > 1 && from.startsWith(`${url.pathname}?`) && !isChosenForm(url);
    if (isCombined || alike.includes(address) || alike.length >= samples) return;
    seen.set(key, [...alike, address]);
    stops.push({ method, kind, address, from });
  };
  for (const start of starts) add("get", start, "/");
  for (const stop of stops) {
    const response = await request(stop);
    const [text, type] = [await response.text(), response.headers.get("content-type") ?? ""];
    stop.status = response.status;
    stop.is_page = stop.method === "get" && response.ok && type.startsWith("text/html");
    if (!stop.is_page) continue;
    const page = new DOMParser().parseFromString(text, "text/html");
    for (const [method, target] of waysOn(page)) add(method, target, stop.address);
  }
  return stops;
}
