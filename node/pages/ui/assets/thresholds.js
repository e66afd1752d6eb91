// The sliders of a risk policy: keeps them in order, and moves their lines. The server computes the counts.

const form = document.querySelector(".picker");
const sliders = [...(form?.querySelectorAll("input") ?? [])];

/** Whether the form has changed since the last request was sent. */
let isChanged = false;

/** @param {HTMLInputElement} slider */
function draw({ parentElement: lane, value, valueAsNumber }) {
  lane?.querySelectorAll("[x]").forEach((shape) => shape.setAttribute("x", `${value}%`));
  lane?.querySelector("svg svg")?.classList.toggle("picker-flipped", valueAsNumber > 50);
  lane?.querySelector("tspan")?.replaceChildren(value);
}

/** The buttons of an outdated result would save other thresholds than the sliders show. */
function markResult() {
  document.getElementById("picker-result")?.toggleAttribute("inert", isChanged);
}

for (const [position, moved] of sliders.entries()) {
  moved.addEventListener("input", () => {
    for (const [other, slider] of sliders.entries()) {
      slider.valueAsNumber = (other < position ? Math.min : Math.max)(slider.valueAsNumber, moved.valueAsNumber);
      draw(slider);
      // The settings form has the thresholds too, and saving it must not discard the new ones.
      const field = document.querySelector(`.form [name="${slider.name}"]`);
      if (field instanceof HTMLInputElement) field.value = slider.value;
    }
  });
}

form?.addEventListener("input", () => {
  isChanged = true;
  markResult();
});

form?.addEventListener("htmx:beforeSend", () => {
  isChanged = false;
});

document.addEventListener("htmx:afterSwap", () => {
  markResult();
  const totals = document.querySelector("#picker-result > :first-child")?.textContent ?? "";
  document.getElementById("picker-status")?.replaceChildren(totals);
});
