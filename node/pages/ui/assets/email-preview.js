// Shows the HTML part of an email, isolated from the page's styles. The Content-Security-Policy forbids style
// attributes, so they arrive as `data-style` and are applied here. Links do nothing in a preview.

customElements.define("email-preview", class extends HTMLElement {
  connectedCallback() {
    const email = new DOMParser().parseFromString(this.dataset["html"] ?? "", "text/html");
    const root = this.shadowRoot ?? this.attachShadow({ mode: "open" });
    root.replaceChildren(...email.body.childNodes);
    for (const element of root.querySelectorAll("*")) {
      element.removeAttribute("href");
      if (element instanceof HTMLElement) element.style.cssText = element.dataset["style"] ?? "";
    }
  }
});
