// Finds the fields that state no default or a wrong one, on one page of each kind. Uses `kindOf` from tour.js.

// Every optional number has a default. So has every switch of a new object or of the policy, unless it depends on
// other settings.
function lackingDefault(page, kind) {
  const isSettings = page.querySelector("[formaction$='/try']") && !kind.includes("/one");
  const dependent = /^(risk_switch|is_default|allow_others)/;
  const fields = page.querySelectorAll(`.form [type=number]${isSettings ? ", .switch > label > input" : ""}`);
  return [...fields]
    .filter((field) => !field.ariaRequired && !field.closest(".rows") && !dependent.test(field.name))
    .filter((field) => !page.getElementById(`${field.id}-notes`)?.querySelector(".default"))
    .map((field) => `${kind}: ${field.name}`);
}

// The fields that hold something other than the default that they state.
function differing(page) {
  const isWrongSwitch = (hint) => {
    const box = hint.parentElement.parentElement.querySelector(":scope.switch > label > input");
    return box && hint.textContent.endsWith(box.checked ? ": off" : ": on");
  };
  const hints = [...page.querySelectorAll(".form .default")];
  return hints.filter((hint) => hint.matches(".changed") || isWrongSwitch(hint)).map((hint) => hint.parentElement.id);
}

async function load(address, options) {
  return new DOMParser().parseFromString(await (await fetch(address, options)).text(), "text/html");
}

// Saves a new object with only these fields filled in. Returns the other fields that did not get their stated default.
async function saveUntouched(kind, filled) {
  const form = (await load(`/${kind}/new`)).querySelector(".form");
  const body = new URLSearchParams(new FormData(form));
  const answers = { untested: "1", allow_weaker: "1", confirm_within_ms: "" };
  for (const [name, value] of Object.entries({ ...filled, name: "plain", ...answers })) {
    body.set(name, value);
  }
  const answer = await load(form.getAttribute("action"), { method: "post", body });
  const saved = await load(`/${kind}/plain`);
  if (!saved.querySelector("[name=name][value=plain]")) return [`not saved: ${answer.querySelector("main").innerText}`];
  const isFilled = (id) => Object.keys(filled).some((name) => id.endsWith(`-${name.replace(/\W|_/g, "-")}-notes`));
  return differing(saved).filter((id) => !isFilled(id));
}

async function unstatedDefaults() {
  const [pages, unstated] = [new Map([["/", "/"]]), []];
  let forms = 0;
  for (const [kind, address] of pages) {
    const page = await load(address);
    forms += page.querySelectorAll(".form").length;
    unstated.push(...lackingDefault(page, kind));
    if (kind.includes("/new") && !address.includes("copy=")) unstated.push(...differing(page));
    for (const link of page.querySelectorAll("a[href^='/']:not([href^='/sign-'])")) {
      const url = new URL(link.getAttribute("href"), location);
      if (!pages.has(kindOf(url))) pages.set(kindOf(url), url.href);
    }
  }
  return [forms, unstated];
}
