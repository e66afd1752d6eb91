// Finds the fields that do not state their default, on one page of each kind. Uses `kindOf` from tour.js.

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

async function unstatedDefaults() {
  const [pages, unstated] = [new Map([["/", "/"]]), []];
  let forms = 0;
  for (const [kind, address] of pages) {
    const page = new DOMParser().parseFromString(await (await fetch(address)).text(), "text/html");
    forms += page.querySelectorAll(".form").length;
    unstated.push(...lackingDefault(page, kind));
    for (const link of page.querySelectorAll("a[href^='/']:not([href^='/sign-'])")) {
      const url = new URL(link.getAttribute("href"), location);
      if (!pages.has(kindOf(url))) pages.set(kindOf(url), url.href);
    }
  }
  return [forms, unstated];
}
