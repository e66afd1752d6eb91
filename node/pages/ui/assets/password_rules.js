// Shows which rules a new password meets. The server checks them again.

const list = document.getElementById("password-rules");
const input = document.querySelector("input[autocomplete=new-password]");

/** @param {string} password */
const isPassphrase = (password) =>
  [...password].length >= Number(list?.dataset.passphrase) && new Set(password).size >= Number(list?.dataset.different);

/** @param {RegExp} kind */
const needs = (kind) => (/** @type {string} */ password) => kind.test(password) || isPassphrase(password);

/** @param {string} text */
const fold = (text) => text.normalize("NFKC").toLowerCase();

/** The name of a user whom the same form creates, without its domain. */
function typedName() {
  const field = list?.closest("form")?.elements.namedItem("name");
  return field instanceof HTMLInputElement ? fold(field.value).trim().replace(/^.*\\|@[^@]*$/, "") : "";
}

/** @type {Record<string, (password: string, value: string) => boolean>} */
const RULES = {
  length: (password, least) => [...password].length >= Number(least),
  upper: needs(/\p{Uppercase}/u),
  lower: needs(/\p{Lowercase}/u),
  digit: needs(/\p{N}/u),
  special: needs(/[^\p{Alphabetic}\p{N}]/u),
  name(password, known) {
    const [folded, name] = [fold(password), known || typedName()];
    return folded !== "" && ([...name].length < 3 ? folded !== name : !folded.includes(name));
  },
};

/** @param {string} password */
function showRules(password) {
  for (const rule of document.querySelectorAll("[data-rule]")) {
    const isMet = RULES[rule.getAttribute("data-rule") ?? ""]?.(password, rule.getAttribute("data-value") ?? "");
    rule.classList.toggle("met", isMet);
  }
}

if (list && input instanceof HTMLInputElement) {
  const show = () => showRules(input.value.normalize("NFC"));
  input.setAttribute("aria-describedby", `${input.getAttribute("aria-describedby") ?? ""} ${list.id}`.trim());
  input.form?.addEventListener("input", show);
  show();
}
