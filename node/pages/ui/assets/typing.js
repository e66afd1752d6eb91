// Help with typing: a password can be shown, and a complete code submits its form.

/** @param {HTMLInputElement} field */
function addRevealButton(field) {
  const template = document.getElementById("reveal");
  const button = template instanceof HTMLTemplateElement && template.content.firstElementChild?.cloneNode(true);
  if (!(button instanceof HTMLButtonElement)) return;
  const hadFocus = document.activeElement === field;
  const box = Object.assign(document.createElement("span"), { className: "revealable", dir: field.dir });
  field.replaceWith(box);
  box.append(field, button);
  if (hadFocus) field.focus();
  // Some spell checkers send visible text to a server.
  field.spellcheck = false;
  field.autocapitalize = "off";
  const reveal = (/** @type {boolean} */ isShown) => {
    field.type = isShown ? "text" : "password";
    button.ariaPressed = String(isShown);
  };
  // The focus stays in the field, and so does a phone's keyboard.
  button.addEventListener("mousedown", (event) => event.preventDefault());
  button.addEventListener("click", () => reveal(field.type === "password"));
  // Browsers remember what was submitted in a text field.
  field.form?.addEventListener("submit", () => reveal(false));
}

function addRevealButtons() {
  for (const field of document.querySelectorAll(":not(.revealable) > input[type=password]")) {
    if (field instanceof HTMLInputElement) addRevealButton(field);
  }
}

addRevealButtons();
document.addEventListener("htmx:afterSwap", addRevealButtons);

document.addEventListener("input", ({ target: field }) => {
  if (!(field instanceof HTMLInputElement)) return;
  if (!field.matches(".submits-itself [autocomplete=one-time-code], [data-digits]")) return;
  const isComplete = new RegExp(`^ *(\\d *){${field.dataset.digits ?? 6}}$`).test(field.value);
  // An open section asks for a second code.
  if (!isComplete || field.form?.querySelector("details[open]")) return;
  field.form?.requestSubmit();
});
