// Makes and uses passkeys. A form with `data-passkey` fetches its challenge when it is sent, so that the page may be
// of any age, and then goes on with the authenticator's answer. All its sentences are in the page.

/**
 * Shows the sentence for one kind of problem, or none.
 * @param {HTMLFormElement} form
 * @param {string} problem
 */
function say(form, problem) {
  for (const sentence of form.querySelectorAll("[data-problem]")) {
    sentence.toggleAttribute("hidden", sentence.getAttribute("data-problem") !== problem);
  }
}

/**
 * @param {HTMLFormElement} form
 * @returns {Promise<Credential | null>}
 */
async function askAuthenticator(form) {
  const body = new URLSearchParams({ options: "1" });
  for (const [name, value] of new FormData(form)) body.append(name, String(value));
  const response = await fetch(form.dataset.passkey ?? "", { method: "POST", body });
  const options = await response.json();
  return "user" in options
    ? navigator.credentials.create({ publicKey: PublicKeyCredential.parseCreationOptionsFromJSON(options) })
    : navigator.credentials.get({ publicKey: PublicKeyCredential.parseRequestOptionsFromJSON(options) });
}

/** @param {unknown} error */
function problemOf(error) {
  if (!globalThis.PublicKeyCredential?.parseRequestOptionsFromJSON) return "browser";
  if (!(error instanceof DOMException)) return "node";
  return error.name === "InvalidStateError" ? "known" : "device";
}

/** @param {HTMLFormElement} form */
async function send(form) {
  const answer = form.elements.namedItem("passkey");
  if (form.ariaBusy || !(answer instanceof HTMLInputElement)) return;
  form.ariaBusy = "true";
  say(form, "");
  try {
    answer.value = JSON.stringify(await askAuthenticator(form));
    form.submit();
  } catch (error) {
    say(form, problemOf(error));
  } finally {
    form.ariaBusy = null;
  }
}

for (const form of document.forms) {
  if (!form.dataset.passkey) continue;
  // The box is in the form for the code, and holds for a passkey too.
  form.addEventListener("formdata", ({ formData }) => {
    if (document.querySelector("#trust:checked")) formData.set("trust", "1");
  });
  form.addEventListener("submit", (event) => {
    event.preventDefault();
    send(form);
  });
}
