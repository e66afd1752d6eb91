// The authenticator's service worker: it opens the app without a network, and shows a notification when it is woken.
// It never touches a key, and answers no question.

/** The types of workers cannot be checked together with those of pages. @type {any} */
const worker = self;

/** How long the network gets before the stored app is shown, in ms. */
const PATIENCE_MS = 3000;

/** Whether the page came from the store. Its files must then come from there too: they belong together. */
let isStored = false;

/** @type {(name: string, listener: (event: any) => void) => void} */
const on = (name, listener) => worker.addEventListener(name, listener);

on("install", () => worker.skipWaiting());

on("fetch", (event) => {
  const { url, mode, method, destination } = event.request;
  if (method !== "GET") return;
  if (mode !== "navigate") {
    if (isStored && destination) event.respondWith(caches.match(url).then((file) => file ?? fetch(event.request)));
  } else if (new URL(url).pathname === "/app") {
    event.respondWith(page(event.request));
  }
});

/** @param {Request} request */
async function page(request) {
  const [fetching, stored] = [fetch(request).catch(() => Response.error()), await caches.match("/app")];
  /** @type {Promise<undefined>} */
  const late = new Promise((resolve) => setTimeout(resolve, PATIENCE_MS));
  isStored = stored !== undefined && !(await Promise.race([fetching, late]))?.ok;
  return isStored ? stored : fetching;
}

// Browsers end the subscription of an app that is woken and shows nothing. A lock screen learns no details.
on("push", (event) => event.waitUntil(notify()));

async function notify() {
  const { title = "Authenticator", body } = (await (await caches.match("/app/notice"))?.json()) ?? {};
  await worker.registration.showNotification(title, { body, icon: "/app/192.png", tag: "question", renotify: true });
}

on("notificationclick", (event) => {
  event.notification.close();
  event.waitUntil(bringUp());
});

async function bringUp() {
  /** @type {{url: string, focus: () => Promise<unknown>}[]} */
  const windows = await worker.clients.matchAll({ type: "window", includeUncontrolled: true });
  await (windows.find(({ url }) => new URL(url).pathname === "/app")?.focus() ?? worker.clients.openWindow("/app"));
}
