// What every page gains from scripts. Nothing here is needed to do a job.

/** How long a form may take before the page says that it is working, in ms. */
const PATIENCE_MS = 700;

/** How long a second click on the same form is taken for a slip, in ms. */
const DOUBLE_CLICK_MS = 1000;

/** After a download the page stays. It learns that the file has come because the answer removes this cookie. */
const WAITING = "__Host-waiting=1";

/**
 * @param {string} id
 * @param {boolean} isShown
 */
function show(id, isShown) {
  document.getElementById(id)?.toggleAttribute("hidden", !isShown);
}

// The server writes all times. It takes the zone from the browser, but never the time.
const zone = Intl.DateTimeFormat().resolvedOptions().timeZone;
document.cookie = `__Host-zone=${zone}; Path=/; Secure; SameSite=Lax; Max-Age=31536000`;

document.addEventListener("keydown", (event) => {
  const search = document.getElementById("search");
  if (event.key !== "/" || event.ctrlKey || event.metaKey || !(search instanceof HTMLInputElement)) return;
  const isTyping = event.target instanceof Element && event.target.matches("input, textarea, select");
  // The box may have the focus already, and no search starts with a slash.
  const startsSearch = event.target === search && search.selectionStart === 0;
  if (!isTyping || startsSearch) {
    event.preventDefault();
    search.focus();
    search.select();
  }
});

document.addEventListener("click", async ({ target }) => {
  if (target instanceof HTMLElement && target.dataset.copied) {
    await navigator.clipboard.writeText(target.previousElementSibling?.textContent ?? "");
    target.textContent = target.dataset.copied;
  }
});

/** @type {WeakMap<Element, number>} */
const sentAt = new WeakMap();
let waiting = 0;

document.addEventListener("submit", (event) => {
  const form = event.target;
  if (event.defaultPrevented || !(form instanceof HTMLFormElement)) return;
  // The answer to the second click would replace the first, which may show a secret only once.
  if (event.timeStamp - (sentAt.get(form) ?? -Infinity) < DOUBLE_CLICK_MS) event.preventDefault();
  sentAt.set(form, event.timeStamp);
  document.cookie = `${WAITING}; Path=/; Secure; SameSite=Lax; Max-Age=600`;
  clearInterval(waiting);
  waiting = setInterval(() => {
    const isWaiting = document.cookie.includes(WAITING);
    show("working", isWaiting);
    if (!isWaiting) clearInterval(waiting);
  }, PATIENCE_MS);
});

addEventListener("pagehide", () => {
  clearInterval(waiting);
  show("working", false);
});
document.addEventListener("htmx:afterSwap", () => show("interrupted", false));
for (const name of ["interrupted", "htmx:sendError", "htmx:responseError"]) {
  document.addEventListener(name, () => show("interrupted", true));
}

// Without a quorum, a reload takes longer than the pause between two updates. Each update would start it again.
document.addEventListener("htmx:beforeOnLoad", (event) => {
  if (!(event instanceof CustomEvent) || !event.detail.xhr.getResponseHeader("hx-refresh")) return;
  document.addEventListener("htmx:beforeOnLoad", (later) => later.preventDefault());
});

/**
 * The text of a file. With a PEM label, a file in DER becomes PEM.
 * @param {File} file
 * @param {string | undefined} label
 */
async function textOfFile(file, label) {
  const bytes = new Uint8Array(await file.arrayBuffer());
  if (label && bytes[0] === 0x30 && bytes.includes(0x02)) {
    const base64 = btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(""));
    return `-----BEGIN ${label}-----\n${base64.replace(/.{1,64}/g, "$&\n")}-----END ${label}-----`;
  }
  return new TextDecoder(bytes[0] === 0xff ? "utf-16le" : bytes[0] === 0xfe ? "utf-16be" : "utf-8").decode(bytes);
}

// The text of a file goes into a field, so that it is still there if the form is shown again.
addEventListener("change", async ({ target }) => {
  if (!(target instanceof HTMLInputElement) || !target.dataset.fills || !target.files?.[0]) return;
  const area = target.form?.elements.namedItem(target.dataset.fills);
  const texts = await Promise.all(Array.from(target.files, (file) => textOfFile(file, target.dataset.pem)));
  if (area instanceof HTMLTextAreaElement && texts.some(Boolean)) area.value = texts.join("\n");
});

// If this page answers a form and could not be kept, Back and reload now open its address without the form.
history.replaceState(history.state, "", location.href);

const languages = document.querySelector("details.languages");
document.addEventListener("click", ({ target }) => {
  if (target instanceof Node && !languages?.contains(target)) languages?.removeAttribute("open");
});
document.addEventListener("keydown", ({ key }) => {
  if (key === "Escape") languages?.removeAttribute("open");
});

const atOnce = document.querySelector("button.at-once");
if (atOnce instanceof HTMLButtonElement) atOnce.click();

if (/^\/login\/[^/]+$/.test(location.pathname)) {
  // Redirects bring the fragment of the application's page here. Forms would lose it, and no server ever sees it.
  const fragment = `fragment:${location.pathname}${location.search}`;
  if (location.hash) sessionStorage.setItem(fragment, location.hash);

  // Once one tab has signed in to an application, the others that show its login page go on by themselves.
  const signedIn = `signed-in:${location.pathname}`;
  const onward = document.querySelector("a.answered");
  if (onward instanceof HTMLAnchorElement) {
    localStorage.setItem(signedIn, crypto.randomUUID());
    onward.hash = sessionStorage.getItem(fragment) ?? "";
    sessionStorage.removeItem(fragment);
    // This runs before the page has loaded, and so takes the place of its `Refresh` header.
    if (onward.hash) location.replace(onward.href);
  } else {
    addEventListener("storage", function follow({ key }) {
      if (key !== signedIn) return;
      removeEventListener("storage", follow);
      location.replace(location.href.split("#")[0]);
    });
  }
}
