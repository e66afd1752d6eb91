// Says so if the code that a sign-in waits for could not be sent. A node answers 204 until the gateways have reported.

/** Requests before the page stops asking. A node holds each for ten seconds. */
const TRIES = 6;

const form = document.querySelector("form.sign-in");
if (form instanceof HTMLFormElement) {
  const body = new URLSearchParams({ delivery: "1" });
  for (const [name, value] of new FormData(form)) body.append(name, String(value));
  for (let tries = 0; tries < TRIES; tries += 1) {
    const response = await fetch(form.action, { method: "POST", body, redirect: "manual" }).catch(() => null);
    if (response?.status !== 200) continue;
    document.getElementById("unsent")?.toggleAttribute("hidden", await response.text() !== "failed");
    break;
  }
}
