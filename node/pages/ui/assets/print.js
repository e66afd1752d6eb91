// The button that prints a page. Phones hide that command deep in their menus.

document.getElementById("print")?.addEventListener("click", () => globalThis.print());
