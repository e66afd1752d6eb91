// What the harness runs inside a page. Nothing here may depend on timers or listeners: scripts can be off.
// `document.control` is the element that `approach` has found last. The following calls act on it.

function tidy(text) {
  return (text ?? "").replace(/[\u2066-\u2069]/g, "").replace(/\s+/g, " ").trim();
}

function textOf(element) {
  return tidy(element?.innerText ?? element?.textContent);
}

function texts(selector) {
  return [...document.querySelectorAll(selector)].map(textOf);
}

function namesOf(element) {
  const labelledBy = document.getElementById(element.getAttribute("aria-labelledby"));
  const shown = [...(element.labels ?? []), labelledBy, element.matches("select, textarea") ? null : element];
  const given = [element.ariaLabel, element.placeholder, element.matches("input[type=submit]") ? element.value : ""];
  return [...shown.map(textOf), ...given.map(tidy)].filter(Boolean);
}

// The elements whose name is the label, or else starts with it, or else contains it.
function named(elements, label) {
  for (const fits of [(name) => name === label, (name) => name.startsWith(label), (name) => name.includes(label)]) {
    const found = elements.filter((element) => namesOf(element).some(fits));
    if (found.length > 0) return found;
  }
  throw new Error(`nothing is labelled '${label}', only: ${elements.map((one) => namesOf(one)[0]).join(" | ")}`);
}

function distance(element, words) {
  if (!element) return Infinity;
  return textOf(element).includes(words) ? 0 : 1 + distance(element.parentElement, words);
}

function find(selector, label, near) {
  const usable = [...document.querySelectorAll(selector)].filter((one) => one.checkVisibility() && !one.disabled);
  // The content comes before the navigation, and a button before the summary that has revealed it.
  const rank = (one) => 4 * distance(one, near) + 2 * !one.closest("main") + one.matches("[open] > summary");
  const [best] = named(usable, label).sort((a, b) => rank(a) - rank(b));
  if (rank(best) === Infinity) throw new Error(`the page does not show '${near}'`);
  return best;
}

function option(label) {
  document.control = named([...document.control.options], label)[0];
  return document.control.text;
}

// Scrolls to the control. Its label takes its place if the control is drawn by that.
function aim() {
  const { control } = document;
  anticipate(control);
  control.scrollIntoView({ block: "center", behavior: "instant" });
  const { x, y, width, height } = control.getBoundingClientRect();
  const isOnTop = document.elementFromPoint(x + width / 2, y + height / 2) === control;
  document.control = isOnTop ? control : (control.labels?.[0] ?? control);
}

// Selects the content of a field, so that new text replaces it. A field whose picker belongs to the browser takes no
// text: it gets its value here, and the result is false.
function prepare(value) {
  const field = document.control;
  if (["date", "time", "datetime-local", "color", "range"].includes(field.type)) {
    field.value = value;
    for (const kind of ["input", "change"]) field.dispatchEvent(new Event(kind, { bubbles: true }));
    return false;
  }
  field.focus();
  field.select();
  if (document.activeElement !== field || field.readOnly) throw new Error(`${field.name} does not take text`);
  const submitsItself = field.matches(".submits-itself *") && field.autocomplete === "one-time-code";
  const mayLeave = submitsItself && matchMedia("(scripting: enabled)").matches;
  document.isLeaving = mayLeave && !field.form.querySelector("details[open]") && /^ *(\d *){6}$/.test(value);
  return true;
}

// Tab, or the down arrow within a group of radio buttons; nothing once the control has the focus.
function keyTowards() {
  const { control, activeElement: focused } = document;
  if (focused === control) return null;
  return control.type === "radio" && focused.name === control.name ? "\ue015" : "\ue004";
}

// Finds a control, and the first key that leads to it.
function approach(selector, label, near) {
  document.control = find(selector, label, near);
  return keyTowards();
}

// The key that operates a control: the space bar or Enter.
function keyFor() {
  anticipate(document.control);
  return document.control.matches("input") ? " " : "\ue007";
}

// A browser sends a form only after the click has returned, and without scripts no event tells of it. So a page whose
// form is about to be sent is marked first. It stays only for a file, or if a script takes over the form.
function anticipate(control = document.activeElement) {
  const sends = control.type === "submit" || control.matches("input:not([type=checkbox], [type=radio])");
  const stays = /^(Download|Export)/.test(control.innerText) || control.closest("form.passkey, [role=combobox][aria-expanded=true], [hx-post]");
  document.isLeaving = sends && !stays && (control.formNoValidate || control.form?.matches(":valid"));
}

// The virtual authenticator answers at once, where a user would have to unlock the device.
function needsUnlock() {
  return document.control.matches("form[data-passkey] button");
}

function isSettled() {
  if (document.isLeaving) return false;
  return document.readyState === "complete" && !document.querySelector("form.htmx-request, .htmx-settling");
}

async function violations(rules) {
  for (const animation of document.getAnimations()) animation.cancel();
  const found = await axe.run({ runOnly: rules, resultTypes: ["violations"], preload: false, selectors: false });
  return found.violations.map(({ id, nodes: [first] }) => tidy(`${id}: ${first.html} ${first.failureSummary}`));
}

// Says what makes the page scroll sideways.
function overflow() {
  const { scrollWidth, clientWidth } = document.documentElement;
  if (scrollWidth <= clientWidth) return [];
  const isAtEdge = (box) => Math.abs(Math.max(box.right, clientWidth - box.left) - scrollWidth) < 1;
  const widest = [...document.body.querySelectorAll("*")].find((one) => isAtEdge(one.getBoundingClientRect()));
  return [`scrolls sideways at ${clientWidth} px, to ${scrollWidth} px: ${widest?.outerHTML.slice(0, 200)}`];
}

// Words of a usual length that are split over two lines, also within a DN or a URL.
function brokenWords() {
  const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  const [range, found] = [new Range(), []];
  while (walker.nextNode()) {
    const node = walker.currentNode;
    if (node.parentElement.closest("pre, .unseen, thead")) continue;
    range.selectNode(node);
    if (range.getClientRects().length < 2) continue;
    const words = node.parentElement.closest("code") ? [] : node.data.matchAll(/(?<!\S)[\p{L}\d.]{2,20}(?!\S)/gu);
    const parts = node.data.matchAll(/(?<=,\w\w=|:\/\/\S*[./])\p{L}{2,16}\b/gu);
    for (const { 0: word, index } of [...words, ...parts]) {
      range.setStart(node, index);
      range.setEnd(node, index + word.length);
      const [first, ...others] = range.getClientRects();
      if (others.some((box) => box.top > first.top + first.height / 2)) found.push(word);
    }
  }
  return found.map((word) => `'${word}' is split over two lines at ${innerWidth} px`);
}

// The check for overflow from right to left, with every text 40 % longer. The page is left as it was.
function overflowInOtherLanguages() {
  const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  const [texts, direction] = [[], document.dir];
  while (walker.nextNode()) texts.push([walker.currentNode, walker.currentNode.data]);
  const longer = (word) => word + word.slice(0, Math.round(word.length * 0.4));
  for (const [node, text] of texts) node.data = text.replace(/\p{Ll}+/gu, longer);
  document.dir = "rtl";
  const found = overflow().map((finding) => `with longer texts: ${finding}`);
  document.dir = direction;
  for (const [node, text] of texts) node.data = text;
  return found;
}

// Controls that are hard to hit with a thumb. Links within a sentence are exempt (WCAG 2.2, criterion 2.5.5).
function smallTargets(least) {
  const isInSentence = (one) => one.matches("a") && [...one.parentNode.childNodes].some((node) => tidy(node.data));
  const isLarge = (one) => Math.min(one.offsetWidth, one.offsetHeight) >= least;
  return [...document.querySelectorAll("a[href], button, summary, input, select, textarea")]
    .filter((one) => one.checkVisibility() && !one.closest(".unseen") && !isInSentence(one))
    .filter((one) => ![one, ...(one.labels ?? [])].some(isLarge))
    .map((one) => `${one.offsetWidth} x ${one.offsetHeight} px is too small: ${tidy(one.outerHTML).slice(0, 120)}`);
}
