// Makes long lists of options searchable. The page's own controls hold the values, and also work without this script.

/** A list with more options than this gets a search field. */
const LONG_LIST = 10;

/** How long typing must pause before the server is asked, in ms. */
const PAUSE_MS = 200;

const texts = document.getElementById("pickers")?.dataset ?? {};

/** @typedef {{value: string, label: string}} Choice */

/**
 * @template {keyof HTMLElementTagNameMap} Tag
 * @param {Tag} tag
 * @param {Partial<HTMLElementTagNameMap[Tag]>} properties
 * @returns {HTMLElementTagNameMap[Tag]}
 */
function create(tag, properties) {
  return Object.assign(document.createElement(tag), properties);
}

/** @param {string} text */
function fold(text) {
  return text.normalize("NFD").replace(/\p{M}/gu, "").toLowerCase().trim();
}

/**
 * The choices that contain every word, those that start with the text first.
 * @template {{label: string}} T
 * @param {T[]} choices
 * @param {string} text
 */
function matching(choices, text) {
  const wanted = fold(text);
  const rank = (/** @type {T} */ { label }) => Number(fold(label) === wanted) + Number(fold(label).startsWith(wanted));
  const found = choices.filter(({ label }) => wanted.split(" ").every((word) => fold(label).includes(word)));
  return found.toSorted((a, b) => rank(b) - rank(a));
}

/**
 * Tells the form about a change, as typing would.
 * @param {Element} control
 */
function announce(control) {
  for (const kind of ["input", "change"]) control.dispatchEvent(new Event(kind, { bubbles: true }));
}

/** The options below a text field: the combobox pattern of WAI-ARIA. */
class Dropdown {
  box = create("div", { className: "dropdown", popover: "manual" });
  list = create("div", { id: `options-${crypto.randomUUID()}`, role: "listbox", tabIndex: -1 });
  note = create("p", { role: "status" });
  /** @type {Choice[]} */
  choices = [];
  active = -1;

  /**
   * @param {HTMLInputElement} input
   * @param {Element} anchor
   * @param {(choice: Choice) => void} pick
   */
  constructor(input, anchor, pick) {
    this.input = input;
    this.anchor = anchor;
    this.pick = pick;
    this.list.ariaLabel = input.labels?.[0]?.textContent ?? input.ariaLabel;
    this.box.append(this.list, this.note);
    anchor.after(this.box);
    Object.assign(input, { role: "combobox", ariaAutoComplete: "list", ariaExpanded: "false" });
    input.setAttribute("aria-controls", this.list.id);
    input.addEventListener("keydown", (event) => this.press(event));
    input.addEventListener("blur", () => this.close());
    // The focus stays in the text field.
    this.box.addEventListener("mousedown", (event) => event.target === input || event.preventDefault());
  }

  get isOpen() {
    return this.input.ariaExpanded === "true";
  }

  /**
   * @param {Choice[]} choices
   * @param {number} active
   */
  show(choices, active, note = choices.length ? "" : texts.none) {
    this.choices = choices;
    const options = choices.map((choice, place) => {
      const option = create("div", { id: `${this.list.id}-${place}`, role: "option", textContent: choice.label });
      option.addEventListener("click", () => this.pick(choice));
      return option;
    });
    this.list.replaceChildren(...options);
    this.list.hidden = !choices.length;
    this.note.textContent = note ?? "";
    const { left, bottom, width } = this.anchor.getBoundingClientRect();
    Object.assign(this.box.style, { left: "0", top: `${bottom + scrollY}px`, width: `${width}px` });
    this.box.togglePopover(true);
    this.box.style.left = `${Math.min(left, document.documentElement.clientWidth - this.box.offsetWidth) + scrollX}px`;
    this.box.scrollIntoView({ block: "nearest" });
    this.input.ariaExpanded = "true";
    this.activate(active);
  }

  close() {
    if (!this.isOpen) return;
    this.input.ariaExpanded = "false";
    this.activate(-1);
    this.box.togglePopover(false);
  }

  /** @param {number} place */
  activate(place) {
    this.list.children[this.active]?.removeAttribute("aria-selected");
    this.active = place;
    const option = this.list.children[place];
    option?.setAttribute("aria-selected", "true");
    option?.scrollIntoView({ block: "nearest" });
    this.input.setAttribute("aria-activedescendant", option?.id ?? "");
  }

  /** @param {KeyboardEvent} event */
  press(event) {
    if (!this.isOpen || event.isComposing) return;
    if (event.key === "ArrowDown") this.activate(Math.min(this.active + 1, this.choices.length - 1));
    else if (event.key === "ArrowUp") this.activate(Math.max(this.active - 1, 0));
    else if (event.key === "Escape") this.close();
    else if (event.key === "Enter" && this.choices[this.active]) this.pick(this.choices[this.active]);
    else return;
    event.preventDefault();
  }
}

/** A text field that picks one value, or several if it is within `.picks`. */
class Picker {
  timer = 0;

  /** @param {HTMLInputElement} input */
  constructor(input) {
    this.input = input;
    this.picks = input.closest(".picks");
    this.notes = document.getElementById(`${input.id}-notes`);
    const options = Array.from(input.list?.options ?? []);
    this.choices = options.map((it) => ({ value: it.dataset.value ?? it.value, label: it.value }));
    this.dropdown = new Dropdown(input, this.picks ?? input, (choice) => this.pick(choice));
    input.removeAttribute("list");
    input.addEventListener("click", () => this.search());
    input.addEventListener("keydown", (event) => this.press(event));
    input.addEventListener("input", (event) => {
      if (!event.isTrusted) return;
      // A search for a pick is not yet a change of the form.
      if (this.picks) event.stopPropagation();
      else this.notes?.querySelector(".flag")?.remove();
      this.search();
    });
    if (!this.picks) input.addEventListener("change", () => this.check(input.value));
    this.picks?.addEventListener("change", ({ target }) => {
      if (!(target instanceof HTMLInputElement) || target.type !== "checkbox") return;
      input.focus();
      this.remove(target);
    });
  }

  get boxes() {
    return Array.from(this.picks?.querySelectorAll("input") ?? []).filter((it) => it.type === "checkbox");
  }

  /** @param {KeyboardEvent} event */
  press(event) {
    if (event.defaultPrevented || event.isComposing) return;
    const typed = this.input.value.trim();
    if (event.key === "ArrowDown") this.search();
    else if (event.key !== "Enter" || !this.picks || !(typed || this.dropdown.isOpen)) return;
    else if (typed && this.input.dataset.source) this.pick({ value: typed, label: typed });
    event.preventDefault();
  }

  search() {
    const { value: text, dataset } = this.input;
    const isNew = (/** @type {Choice} */ choice) => this.boxes.every((box) => box.value !== choice.value);
    const known = matching(this.choices, text).filter(isNew);
    if (!dataset.source) return this.dropdown.show(known, text ? 0 : -1);
    // Any name is allowed here, so Enter takes what is typed unless an option was selected.
    this.dropdown.show(known, -1, "…");
    clearTimeout(this.timer);
    this.timer = setTimeout(async () => {
      /** @type {{options: string[], note: string} | undefined} */
      const found = await this.ask("options", text);
      if (!this.dropdown.isOpen || this.input.value !== text) return;
      const choices = found?.options.map((value) => ({ value, label: value })).filter(isNew) ?? known;
      const active = choices.findIndex((it) => it.value === this.dropdown.choices[this.dropdown.active]?.value);
      this.dropdown.show(choices, active, found ? found.note || undefined : texts.failed);
    }, PAUSE_MS);
  }

  /**
   * @param {string} what
   * @param {string} q
   */
  ask(what, q) {
    const response = fetch(`${this.input.dataset.source}/${what}?${new URLSearchParams({ q })}`);
    return response.then((it) => it.json()).catch(() => undefined);
  }

  /** @param {Choice} choice */
  pick(choice) {
    this.dropdown.close();
    this.input.value = this.picks ? "" : choice.value;
    if (this.picks) this.add(choice);
    announce(this.input);
  }

  /** @param {Choice} choice */
  add({ value, label }) {
    if (this.boxes.some((box) => box.value === value)) return;
    const chip = create("label", { className: "pick" });
    const box = create("input", { type: "checkbox", name: this.input.name, value, checked: true });
    chip.append(create("bdi", { textContent: label }), box);
    this.input.before(chip);
    this.check(value, chip);
  }

  /** @param {HTMLInputElement} box */
  remove(box) {
    this.notes?.querySelector(`.flag[data-value="${CSS.escape(box.value)}"]`)?.remove();
    box.parentElement?.remove();
  }

  /**
   * @param {string} value
   * @param {Element} [chip]
   */
  async check(value, chip) {
    if (!this.input.dataset.source || !this.notes) return;
    const warning = await this.ask("warning", value);
    if (chip ? !chip.isConnected : this.input.value !== value) return;
    if (!chip) this.notes.querySelector(".flag")?.remove();
    if (!warning) return;
    const flag = create("p", { className: "flag", role: "alert", textContent: warning });
    flag.dataset.value = value;
    chip?.classList.add("warning");
    this.notes.prepend(flag);
  }
}

/**
 * Opens a list with a search field in place of the browser's own.
 * @param {HTMLSelectElement} select
 * @param {string} text
 */
function searchSelect(select, text) {
  if (select.nextElementSibling?.matches(".dropdown")) select.nextElementSibling.remove();
  const input = create("input", { value: text, placeholder: texts.search, ariaLabel: texts.search });
  const choices = Array.from(select.options).filter((option) => !option.disabled);
  const dropdown = new Dropdown(input, select, ({ value }) => {
    select.value = value;
    select.focus();
    announce(select);
  });
  const update = () => {
    const current = choices.findIndex((option) => option.selected);
    dropdown.show(matching(choices, input.value), input.value ? 0 : current);
  };
  input.addEventListener("input", update);
  input.addEventListener("keydown", (event) => {
    if (event.key === "Enter") event.preventDefault();
    if (event.key === "Tab" && dropdown.choices[dropdown.active]) dropdown.pick(dropdown.choices[dropdown.active]);
    if (event.key === "Tab" || event.key === "Escape") select.focus();
  });
  dropdown.box.prepend(input);
  update();
  input.focus();
}

/** @param {MouseEvent | KeyboardEvent} event */
function openSelect(event) {
  const select = event.target;
  if (!event.isTrusted || !(select instanceof HTMLSelectElement) || select.length <= LONG_LIST) return;
  const key = event instanceof KeyboardEvent ? event.key : " ";
  if (key.length > 1 || event.ctrlKey || event.metaKey || event.altKey) return;
  event.preventDefault();
  if (select.nextElementSibling?.matches(":popover-open")) select.focus();
  else searchSelect(select, key.trim());
}

/**
 * An option may have fields of its own, whose labels are not searched.
 * @param {Element} box
 */
function labelOf(box) {
  return (box.querySelector("label") ?? box).textContent ?? "";
}

/** @param {Element} list */
function searchBoxes(list) {
  const input = create("input", { type: "search", placeholder: texts.search, ariaLabel: texts.search });
  const note = create("p", { className: "notes", role: "status" });
  const boxes = Array.from(list.children, (box) => ({ box, label: labelOf(box) }));
  input.addEventListener("keydown", (event) => event.key === "Enter" && event.preventDefault());
  input.addEventListener("input", () => {
    const found = matching(boxes, input.value);
    for (const one of boxes) one.box.toggleAttribute("hidden", !found.includes(one));
    note.textContent = found.length ? "" : (texts.none ?? "");
  });
  list.before(input, note);
}

/**
 * A preset fills in its fields, and a change of those fields deselects it.
 * @param {Element} cards
 * @param {Picker[]} fields
 */
function linkPresets(cards, fields) {
  const radios = Array.from(cards.querySelectorAll("input"));
  const fill = () => {
    const card = radios.find((radio) => radio.checked && radio.value)?.parentElement;
    if (!card) return;
    for (const picker of fields) {
      picker.input.value = "";
      for (const box of picker.boxes) picker.remove(box);
      for (const one of card.querySelectorAll(`[data-field="${picker.input.name}"]`)) {
        picker.add({ value: one.getAttribute("data-value") ?? "", label: one.textContent ?? "" });
      }
    }
  };
  cards.addEventListener("change", fill);
  // After Back, the browser restores the chosen card but not the picks.
  addEventListener("pageshow", fill);
  for (const { picks } of fields) picks?.addEventListener("change", () => radios.find((it) => !it.value)?.click());
}

document.addEventListener("mousedown", openSelect);
document.addEventListener("keydown", openSelect);
const inputs = Array.from(document.querySelectorAll("input"));
const pickers = inputs.filter((it) => it.matches("[data-source], .picks > [id]")).map((it) => new Picker(it));
for (const list of document.querySelectorAll(".field > :is(.options, .variants)")) {
  if (list.children.length > LONG_LIST) searchBoxes(list);
}
for (const cards of document.querySelectorAll(".preset-cards")) {
  linkPresets(cards, pickers.filter((it) => it.input.closest(".preset-fields")));
}
