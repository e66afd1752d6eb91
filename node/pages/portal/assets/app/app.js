// The authenticator: its list of accounts and codes, the links that it opens, and listening for questions.

import * as api from "./app-api.js";
import { readCode } from "./app-camera.js";
import { codeAt, generatorOf } from "./app-codes.js";
import { keepAwake, keepOffline, mustBeInstalled } from "./app-install.js";
import { ask, hear, shownTo } from "./app-question.js";
import { entries, phones, remove, save } from "./app-store.js";
import { confirmed, explain, find, onTap, part, pause, say, show, turnTo } from "./app-view.js";

/** @typedef {import("./app-store.js").Entry} Entry */
/** @typedef {import("./app-store.js").Phone} Phone */

/** The least time between two requests of a phone, in ms. A node answers at once while it is busy or has a question. */
const PACE_MS = 1500;

/** From here on, other apps on this device show codes that are refused, in ms. */
const CLOCK_OFF_MS = 30_000;

/** For work that is tried again when the app is next opened. */
const later = () => {};

let running = new AbortController();

/** Draws the list anew, and keeps its rows alive while the app is in sight. */
async function refresh() {
  const all = (await entries()).toSorted((a, b) => b.kind.localeCompare(a.kind) || a.name.localeCompare(b.name));
  running.abort();
  running = new AbortController();
  part("entries").replaceChildren(...all.map((entry) => rowOf(entry, running.signal)));
  show("empty", all.length === 0);
  if (all[0]?.kind !== "phone") for (const id of ["wake", "awake"]) show(id, false);
  if (!document.hidden) compareClock().catch(() => show("offline", true));
}

async function compareClock() {
  try {
    await api.compareClock();
    show("offline", false);
  } finally {
    show("clock", Math.abs(api.behindMs()) > CLOCK_OFF_MS);
  }
}

/**
 * @param {Entry} entry
 * @param {AbortSignal} signal
 */
function rowOf(entry, signal) {
  const template = find(HTMLTemplateElement, `#${entry.kind}-row`);
  const row = find(HTMLElement, "li", document.importNode(template.content, true));
  find(HTMLElement, "bdi", row).textContent = entry.name;
  find(HTMLElement, "button", row).addEventListener("click", () => forget(entry).catch(explain));
  if (!document.hidden) void (entry.kind === "phone" ? listen(entry, row, signal) : count(entry, row, signal));
  return row;
}

/**
 * @param {import("./app-store.js").Generator} generator
 * @param {HTMLElement} row
 * @param {AbortSignal} signal
 */
async function count(generator, row, signal) {
  const shown = find(HTMLElement, "code", row);
  while (!signal.aborted) {
    const nowMs = api.nowMs();
    const code = (await codeAt(generator, nowMs)).replace(/^.{3,4}?(?=.{3,4}$)/, "$& ");
    // Writing the same again would end a selection.
    if (shown.textContent !== code) shown.textContent = code;
    find(HTMLProgressElement, "progress", row).value = 1 - ((nowMs / 1000 / generator.periodS) % 1);
    await pause(1000 - (nowMs % 1000));
  }
}

/**
 * @param {Phone} phone
 * @param {HTMLElement} row
 * @param {AbortSignal} signal
 */
async function listen(phone, row, signal) {
  let isGreeted = false;
  while (!signal.aborted) {
    const [paced, before] = [pause(PACE_MS), shownTo(phone)];
    try {
      if (!isGreeted) await compareClock();
      const heard = await api.listen(phone, !isGreeted || before !== "", signal);
      if (signal.aborted) return;
      hear(phone, heard, before);
      if (!isGreeted) await greet(phone, heard, row);
      isGreeted = true;
    } catch (error) {
      if (signal.aborted) return;
      // A first failure may be a node that has died, or a clock that was set.
      if (!isGreeted) {
        const isWithdrawn = error instanceof api.Refused && error.status === 401;
        row.dataset.standing = isWithdrawn ? "withdrawn" : "";
        show("offline", !isWithdrawn);
        if (isWithdrawn) return;
      }
      isGreeted = false;
    }
    await paced;
  }
}

/**
 * @param {Phone} phone
 * @param {api.Heard} heard
 * @param {HTMLElement} row
 */
async function greet(phone, { owner = phone.name, is_woken }, row) {
  if (owner !== phone.name) await save(Object.assign(phone, { name: owner }));
  find(HTMLElement, "bdi", row).textContent = owner;
  row.dataset.standing = "ready";
  keepAwake(phone.id, is_woken).catch(later);
}

/** @param {Entry} entry */
async function forget(entry) {
  part("removed").textContent = entry.name;
  if (!(await confirmed("removal"))) return;
  await remove(entry);
  await refresh();
  if (entry.kind === "phone") await api.subscribe(entry).catch(later);
}

/**
 * Does what a link says. One that another page or a message has opened adds nothing unasked.
 * @param {string} link
 * @param {boolean} isOwnDoing whether it was scanned or pasted here
 */
async function follow(link, isOwnDoing) {
  const text = link.trim().replace(/^https:[^#]*#/, "");
  const [, code] = text.match(/^quorate-login:([\w-]+)$/) ?? [];
  if (code) return logIn(code);
  const [, id, secret] = text.match(/^quorate-phone:([\w-]+)\?secret=([0-9a-f]{64})$/) ?? [];
  const generator = await generatorOf(text);
  if (!id && !generator) return turnTo("home", "unknown");
  part("handover").textContent = mustBeInstalled ? link : "";
  show("handing", mustBeInstalled);
  part("addition-yes").classList.toggle("primary", !mustBeInstalled);
  if (!isOwnDoing && !(await confirmed("addition"))) return undefined;
  turnTo("home");
  try {
    await (generator ? save(generator) : api.enrol(id, secret));
    say("added");
  } catch (error) {
    explain(error, { 401: "spent", 404: "spent" });
  }
  return refresh();
}

/** @param {string} code */
async function logIn(code) {
  const all = await phones();
  if (all.length === 0) return turnTo("home", "no-account");
  if (all.length === 1) return scanAs(all[0], code);
  const choices = all.map((phone) => {
    const button = Object.assign(document.createElement("button"), { textContent: phone.name || phone.id });
    button.addEventListener("click", () => scanAs(phone, code));
    return button;
  });
  part("accounts").replaceChildren(...choices);
  return turnTo("choice");
}

/**
 * @param {Phone} phone
 * @param {string} code
 */
async function scanAs(phone, code) {
  try {
    await compareClock();
    ask(phone, await api.scan(phone, code), true);
  } catch (error) {
    turnTo("home");
    explain(error, { 401: "no-account", 404: "expired", 409: "not-yours", 429: "too-often" });
  }
}

/** The secret in a link stays neither in the address bar nor in the icon on the home screen. */
function followAddress() {
  const { href, hash } = location;
  if (!hash) return;
  history.replaceState(null, "", "/app");
  follow(href, false).catch(explain);
}

const pasted = find(HTMLInputElement, "#pasted");

function followPasted() {
  const link = pasted.value;
  pasted.value = "";
  return follow(link, true);
}

onTap("scan", () => {
  turnTo("scanner");
  readCode()
    .then((link) => (link ? follow(link, true) : undefined))
    .catch(explain);
});
onTap("paste", followPasted, "pasted");
for (const id of ["leave-scanner", "leave-choice"]) onTap(id, () => turnTo("home"));
addEventListener("hashchange", followAddress);
addEventListener("online", refresh);
addEventListener("load", () => keepOffline().catch(later));
document.addEventListener("visibilitychange", refresh);
refresh().then(followAddress, explain);
