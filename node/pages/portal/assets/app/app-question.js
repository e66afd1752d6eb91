// The question on the screen, and its answer. One is shown at a time; others come again when it is gone.

import { answer } from "./app-api.js";
import { explain, find, onTap, part, say, show, turnTo } from "./app-view.js";

/** @typedef {import("./app-store.js").Phone} Phone */
/** @typedef {import("./app-api.js").Heard} Heard */

/** A question may appear under a thumb that is on its way to something else. It cannot be approved so soon, in ms. */
const READING_MS = 600;

const number = find(HTMLInputElement, "#number");
const approve = find(HTMLButtonElement, "#approve");

/** @type {{phone: Phone, question: import("./app-api.js").Question} | undefined} */
let shown;
let reading = 0;

/** Questions whose answer was sent. A node may not know that yet. */
const answered = new Set();

/** A question must not stand between its user and the codes or the camera. It returns when the app is next opened. */
const postponed = new Set();

/**
 * The ID of the question on the screen, if it is for this phone.
 * @param {Phone} phone
 */
export const shownTo = (phone) => (!part("question").hidden && shown?.phone.id === phone.id ? shown.question.id : "");

/**
 * Takes in what a node has said to a request that was sent while the question `before` was shown.
 * @param {Phone} phone
 * @param {Heard} heard
 * @param {string} before
 */
export function hear(phone, heard, before) {
  const id = heard.question?.id ?? "";
  if (shownTo(phone) !== before || id === before || answered.has(id) || answered.has(before)) return;
  if (!id) turnTo("home", "over");
  else if (before || (!part("home").hidden && !postponed.has(id))) ask(phone, heard, false);
}

/**
 * @param {Phone} phone
 * @param {Heard} heard
 * @param {boolean} isScanned
 */
export function ask(phone, { question, is_near, country }, isScanned) {
  if (!question) return;
  shown = { phone, question };
  const language = document.documentElement.lang;
  const isCall = question.client === "helpdesk" && question.application === "caller identification";
  const facts = {
    user: question.user,
    application: isCall ? "" : [...new Set([question.client, question.application])].join(" · "),
    from: question.from,
    country: country && new Intl.DisplayNames(language, { type: "region" }).of(country),
    time: new Date(question.asked_ms).toLocaleTimeString(language, { timeStyle: "short" }),
  };
  for (const [name, value] of Object.entries(facts)) {
    find(HTMLElement, `#fact-${name} > bdi, #fact-${name} > dd > bdi`).textContent = value ?? "";
    show(`fact-${name}`, value);
  }
  const isOwn = !question.is_approval && !isCall;
  show("own", isOwn);
  show("call", isCall);
  show("theirs", question.is_approval);
  show("near", isOwn && is_near);
  show("far", isOwn && is_near === false);
  show("caution", isScanned);
  show("credit", country);
  show("report", isOwn && !isScanned);
  show("numbered", question.is_numbered);
  number.value = "";
  approve.disabled = true;
  clearTimeout(reading);
  reading = setTimeout(() => (approve.disabled = false), READING_MS);
  turnTo("question");
}

/** @param {"approve" | "deny" | "report"} word */
async function send(word) {
  if (!shown) return;
  const { phone, question } = shown;
  const needsNumber = word === "approve" && question.is_numbered;
  // A wrong number ends the login, so one that cannot be right is not sent.
  if (needsNumber && !/^\d\d$/.test(number.value)) {
    say("no-number");
    number.focus();
    return;
  }
  answered.add(question.id);
  try {
    const { outcome } = await answer(phone, question, word, needsNumber ? number.value : "");
    turnTo("home", word === "report" ? "reported" : outcome);
  } catch (error) {
    answered.delete(question.id);
    explain(error, { 401: "over", 404: "over" });
  }
}

onTap("approve", () => send("approve"), "number");
onTap("deny", () => send("deny"));
onTap("report", () => send("report"));
onTap("postpone", () => {
  postponed.add(shown?.question.id);
  turnTo("home");
});
document.addEventListener("visibilitychange", () => postponed.clear());
