// Answers the CAPTCHA of a form while the person types, and holds the form back until the answer is there.
// If there can be none, the form is sent without: the server then says what to do.

/** How long to wait for a server, in ms. */
const PATIENCE_MS = 15000;

/** Tries of a proof of work that are under way at once. The browser computes them on other threads. */
const TRIES_AT_ONCE = 16;

/** The width of reCAPTCHA's usual box, in px. */
const BOX_PX = 304;

/** @typedef {() => Promise<string>} Answers Gives an answer that has not been used. */

/** @param {string} address */
async function prove(address) {
  const puzzle = await (await fetch(address, { signal: AbortSignal.timeout(PATIENCE_MS) })).json();
  const staleAt = Date.now() + puzzle.lifetime_ms / 2;
  const encoder = new TextEncoder();
  const key = await crypto.subtle.importKey("raw", encoder.encode(puzzle.text), "PBKDF2", false, ["deriveBits"]);
  const solves = async (/** @type {number} */ number) => {
    const way = { name: "PBKDF2", hash: "SHA-256", iterations: puzzle.rounds, salt: encoder.encode(`${number}`) };
    return new DataView(await crypto.subtle.deriveBits(way, key, 32)).getUint32(0) % puzzle.effort === 0;
  };
  for (let first = 0; ; first += TRIES_AT_ONCE) {
    const tries = await Promise.all(Array.from({ length: TRIES_AT_ONCE }, (_, place) => solves(first + place)));
    if (tries.includes(true)) return { text: `${puzzle.text}.${first + tries.indexOf(true)}`, staleAt };
  }
}

/**
 * @param {string} address
 * @returns {Answers}
 */
function byWork(address) {
  const inAdvance = [prove(address).catch(() => undefined)];
  return async () => {
    const proof = await inAdvance.pop();
    return (proof && Date.now() < proof.staleAt ? proof : await prove(address)).text;
  };
}

const api = () => Reflect.get(window, "grecaptcha");

/**
 * @param {HTMLElement} widget
 * @param {HTMLFormElement} form
 * @returns {Answers}
 */
function byRecaptcha(widget, form) {
  const { kind, service, key = "", action } = widget.dataset;
  const hasBox = kind === "recaptcha_v2";
  const query = new URLSearchParams({ render: hasBox ? "explicit" : key, hl: document.documentElement.lang });
  const script = Object.assign(document.createElement("script"), { src: `${service}/recaptcha/api.js?${query}` });
  const ready = new Promise((resolve, reject) => {
    script.addEventListener("load", () => api().ready(resolve));
    script.addEventListener("error", reject);
  }).then(() => {
    if (!hasBox) return;
    form.querySelector(".buttons, button.primary")?.before(widget);
    widget.hidden = false;
    api().render(widget, { sitekey: key, size: widget.clientWidth < BOX_PX ? "compact" : "normal" });
  });
  document.head.append(script);
  return () =>
    new Promise((resolve, reject) => {
      setTimeout(reject, PATIENCE_MS);
      ready.then(() => (hasBox ? api().getResponse() : api().execute(key, { action }))).then(resolve, reject);
    });
}

/**
 * @param {HTMLFormElement} form
 * @param {Answers} answer
 */
function guard(form, answer) {
  const field = Object.assign(document.createElement("input"), { type: "hidden", name: "captcha" });
  const working = document.getElementById("working");
  let state = "typing";
  form.append(field);
  form.addEventListener("submit", async (event) => {
    if (state === "answered") return;
    event.preventDefault();
    if (state === "waiting") return;
    state = "waiting";
    working?.toggleAttribute("hidden", false);
    field.value = await answer().catch(() => "");
    // A form cannot be sent from within its own event.
    setTimeout(() => {
      working?.toggleAttribute("hidden", true);
      state = "answered";
      form.requestSubmit(event.submitter);
      state = "typing";
    });
  });
}

const widget = document.getElementById("captcha");
const form = document.querySelector("main form.form");
if (widget && form instanceof HTMLFormElement) {
  guard(form, widget.dataset.kind === "built_in" ? byWork(widget.dataset.puzzle ?? "") : byRecaptcha(widget, form));
}
