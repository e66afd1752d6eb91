// Makes and uses passkeys. A form with `data-passkey` fetches its challenge when it is sent, so that the page may be
// of any age, and then goes on with the authenticator's answer. All its sentences are in the page.
//
// Options and answers are converted here, not by `parse…FromJSON` and `toJSON`: Safari before 18.4 has neither, and
// `toJSON` throws on the objects that some password managers return.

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

/** @param {string} text base64url */
function decode(text) {
  return Uint8Array.from(atob(text.replaceAll("-", "+").replaceAll("_", "/")), (byte) => byte.charCodeAt(0));
}

/** @param {ArrayBuffer | Uint8Array} bytes password managers return either */
function encode(bytes) {
  const base64 = btoa(String.fromCharCode(...new Uint8Array(bytes)));
  return base64.replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
}

/** @param {{id: string}} named a user or a credential */
const withBinaryId = (named) => ({ ...named, id: decode(named.id) });

/** @param {HTMLFormElement} form */
async function fetchOptions(form) {
  const body = new URLSearchParams({ options: "1" });
  for (const [name, value] of new FormData(form)) body.append(name, String(value));
  const response = await fetch(form.dataset.passkey ?? "", { method: "POST", body });
  const options = await response.json();
  options.challenge = decode(options.challenge);
  if (options.user) options.user = withBinaryId(options.user);
  for (const list of ["allowCredentials", "excludeCredentials"]) {
    if (options[list]) options[list] = options[list].map(withBinaryId);
  }
  return options;
}

/**
 * @param {any} publicKey the options
 * @returns {Promise<string>} the answer in JSON
 */
async function askAuthenticator(publicKey) {
  /** @type {any} */
  const credential = await navigator.credentials[publicKey.user ? "create" : "get"]({ publicKey });
  const names = ["clientDataJSON", "attestationObject", "authenticatorData", "signature", "userHandle"];
  const present = names.filter((name) => credential.response[name]);
  const response = Object.fromEntries(present.map((name) => [name, encode(credential.response[name])]));
  return JSON.stringify({ rawId: encode(credential.rawId), response });
}

/**
 * @param {any} error not always a DOMException, if it comes from a password manager
 * @param {boolean} hasOptions
 */
function problemOf(error, hasOptions) {
  if (!globalThis.PublicKeyCredential) return "browser";
  if (!hasOptions) return "node";
  return error?.name === "InvalidStateError" ? "known" : "device";
}

/** @param {HTMLFormElement} form */
async function send(form) {
  const answer = form.elements.namedItem("passkey");
  if (form.ariaBusy || !(answer instanceof HTMLInputElement)) return;
  form.ariaBusy = "true";
  say(form, "");
  let options;
  try {
    options = await fetchOptions(form);
    answer.value = await askAuthenticator(options);
    form.submit();
  } catch (error) {
    say(form, problemOf(error, options !== undefined));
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
