// What makes the page an app: its place on the home screen, its copy for when there is no network, and Web Push.

import { P256, Refused, hex, subscribe } from "./app-api.js";
import { phones } from "./app-store.js";
import { find, onTap, part, say, show } from "./app-view.js";

/** Only iOS has this property. There, a page in the browser gets no Web Push, and shares nothing with the app. */
export const mustBeInstalled = Reflect.get(navigator, "standalone") === false && navigator.maxTouchPoints > 0;

/** The phones for which a subscription was made unasked since the app was opened: once is enough. */
const renewed = new Set();

/** Stores the page with all that it has loaded, all or nothing. The worker falls back on that. */
export async function keepOffline() {
  await navigator.serviceWorker.register("/app/worker.js", { scope: "/app" });
  const loaded = performance.getEntriesByType("resource").map((entry) => entry.name);
  const linked = [...document.styleSheets].map((sheet) => sheet.href ?? "/app");
  const pictures = [find(HTMLImageElement, ".brand img").src, find(SVGUseElement, "use").href.baseVal];
  const all = ["/app", ...loaded.filter((url) => url.includes("/assets/")), ...linked, ...pictures];
  const files = new Set(all.map((url) => new URL(url.split("#")[0], location.origin).href));
  const notice = { title: document.title, body: part("notification").textContent };
  await (await caches.open("notice")).put("/app/notice", new Response(JSON.stringify(notice)));
  const cache = await caches.open("files");
  await cache.addAll([...files]);
  await Promise.all((await cache.keys()).filter(({ url }) => !files.has(url)).map((old) => cache.delete(old)));
  show("kept", await navigator.serviceWorker.ready);
}

/**
 * Offers notifications, or renews a subscription that the browser or the server no longer has.
 * @param {string} phone
 * @param {boolean | undefined} isWoken what the server says; nothing if it wakes no phones
 */
export async function keepAwake(phone, isWoken) {
  if (isWoken === undefined || !("PushManager" in window)) return;
  const { pushManager } = await navigator.serviceWorker.ready;
  const isAllowed = Notification.permission === "granted";
  const works = isWoken && isAllowed && (await pushManager.getSubscription());
  showAwake(works);
  if (works || !isAllowed || renewed.has(phone)) return;
  renewed.add(phone);
  await renew();
}

/** @param {unknown} isAwake */
function showAwake(isAwake) {
  show("awake", isAwake);
  show("wake", !isAwake);
}

/** The key pair is for this subscription alone, so the server has no key that would wake everybody's phones. */
function renew() {
  return navigator.locks.request("subscription", async () => {
    const { pushManager } = await navigator.serviceWorker.ready;
    await (await pushManager.getSubscription())?.unsubscribe();
    const pair = await crypto.subtle.generateKey(P256, true, ["sign"]);
    const applicationServerKey = await crypto.subtle.exportKey("raw", pair.publicKey);
    const { d = "" } = await crypto.subtle.exportKey("jwk", pair.privateKey);
    const secret = Uint8Array.from(atob(d.replaceAll("-", "+").replaceAll("_", "/")), (byte) => byte.charCodeAt(0));
    const made = await pushManager.subscribe({ userVisibleOnly: true, applicationServerKey });
    // With these keys, the server can send a message that is not empty.
    const { p256dh, auth } = made.toJSON().keys ?? {};
    const endpoint = `${made.endpoint}#${p256dh}.${auth}`;
    const subscription = { endpoint, public_key: hex(applicationServerKey), private_key: hex(secret) };
    await Promise.all((await phones()).map((phone) => subscribe(phone, subscription).catch(unlessWithdrawn)));
    showAwake(true);
  });
}

/** @param {unknown} error */
function unlessWithdrawn(error) {
  if (!(error instanceof Refused && error.status === 401)) throw error;
}

onTap("wake", async () => {
  if ((await Notification.requestPermission()) !== "granted") return say("blocked");
  say();
  return renew().catch(() => say("not-woken"));
});

/** @type {Event | undefined} */
let offer;

addEventListener("beforeinstallprompt", (event) => show("install", (offer = event)));
onTap("install", () => {
  show("install", false);
  return offer && Reflect.get(offer, "prompt").call(offer);
});
show("by-hand", mustBeInstalled);
