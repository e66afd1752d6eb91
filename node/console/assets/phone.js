// A sign-in that waits for a phone goes on by itself. The node answers as soon as the phone has.

/** Browsers need not draw a page that is being left, so the number gets this long to appear, in ms. */
const DRAWING_MS = 500;

const timer = setTimeout(() => document.getElementById("await-phone")?.click(), DRAWING_MS);
document.addEventListener("submit", () => clearTimeout(timer));
