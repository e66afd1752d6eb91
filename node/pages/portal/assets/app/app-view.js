// The authenticator's screens and notices. All of them are in the page, in its reader's language.

import { Refused } from "./app-api.js";

/**
 * @template {Element} T
 * @param {new () => T} kind
 * @param {string} selector
 * @param {ParentNode} within
 */
export function find(kind, selector, within = document) {
  const found = within.querySelector(selector);
  if (!(found instanceof kind)) throw new Error(`the page has no ${selector}`);
  return found;
}

/** @param {string} id */
export const part = (id) => find(HTMLElement, `#${id}`);

/**
 * @param {string} id
 * @param {unknown} isShown
 */
export const show = (id, isShown) => part(id).toggleAttribute("hidden", !isShown);

/** @param {number} ms */
export const pause = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

/**
 * @param {string} screen
 * @param {string} [notice]
 */
export function turnTo(screen, notice) {
  for (const one of part("screens").children) show(one.id, one.id === screen);
  part(screen).focus({ preventScroll: true });
  say(notice);
}

/** @param {string} [notice] */
export function say(notice) {
  for (const one of part("said").children) show(one.id, one.id === notice);
  scrollTo(0, 0);
}

/**
 * Explains a failure. One that `endings` names by its status ends the job; after any other it can be tried again.
 * @param {unknown} error
 * @param {Record<number, string>} endings
 */
export function explain(error, endings = {}) {
  if (!(error instanceof Refused)) {
    say("unable");
    console.error(error);
  } else if (error.status in endings) {
    turnTo("home", endings[error.status]);
  } else {
    say("unanswered");
  }
}

/**
 * Gives a button its work. It ignores further taps until that is done.
 * @param {string} id
 * @param {() => unknown} work
 * @param {string} [field] in which Enter presses it
 */
export function onTap(id, work, field) {
  const button = part(id);
  button.addEventListener("click", async () => {
    if (button.ariaBusy) return;
    button.ariaBusy = "true";
    try {
      await work();
    } catch (error) {
      explain(error);
    }
    button.ariaBusy = null;
  });
  if (field) part(field).addEventListener("keydown", ({ key }) => key === "Enter" && button.click());
}

/** @type {(isConfirmed: boolean) => void} */
let decide;

/**
 * Shows the screen `id` until its button `id-yes` or `id-no` is tapped.
 * @param {string} id
 * @returns {Promise<boolean>}
 */
export function confirmed(id) {
  turnTo(id);
  return new Promise((resolve) => (decide = resolve));
}

for (const button of document.querySelectorAll("[id$=-yes], [id$=-no]")) {
  onTap(button.id, () => {
    turnTo("home");
    decide(button.id.endsWith("-yes"));
  });
}
