// A sign-in that waits for an answer from elsewhere goes on by itself. Asking whether the answer is there changes
// nothing, so a lost connection or a dead node loses nothing. The form is sent only when it is.

/** How long to wait before asking again, in ms. */
const PAUSE_MS = 1000;

/** A node holds a request for ten seconds. One that takes this long is lost, in ms. */
const LOST_MS = 25000;

let isLeaving = false;
document.addEventListener("submit", () => { isLeaving = true; });

/**
 * @param {HTMLFormElement} form
 * @returns {Promise<number>} the status; 204 while there is no answer
 */
async function peek(form) {
  const body = new URLSearchParams({ peek: "1" });
  for (const [name, value] of new FormData(form)) body.append(name, String(value));
  try {
    const signal = AbortSignal.timeout(LOST_MS);
    return (await fetch(form.action, { method: "POST", body, signal, redirect: "manual" })).status;
  } catch {
    return 503;
  }
}

/** @param {HTMLButtonElement} button */
async function wait(button) {
  while (button.form) {
    const status = await peek(button.form);
    if (isLeaving) return;
    const isLost = status >= 500;
    document.getElementById("awaited")?.toggleAttribute("hidden", isLost);
    document.getElementById("offline")?.toggleAttribute("hidden", !isLost);
    if (!isLost && status !== 204) button.click();
    await new Promise((resume) => { setTimeout(resume, PAUSE_MS); });
  }
}

const button = document.getElementById("await-phone");
if (button instanceof HTMLButtonElement) wait(button);
