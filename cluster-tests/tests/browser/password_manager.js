// A browser without the JSON functions of WebAuthn, such as Safari before 18.4, with a password manager that answers
// with plain objects. They have the browser's prototypes, so the browser's own `toJSON` throws on them.

(() => {
  delete PublicKeyCredential.parseCreationOptionsFromJSON;
  delete PublicKeyCredential.parseRequestOptionsFromJSON;

  const imitate = (original) => {
    const copy = {};
    for (const name in original) {
      const value = original[name];
      if (value instanceof AuthenticatorResponse) copy[name] = imitate(value);
      else if (typeof value !== "function") copy[name] = name === "rawId" ? new Uint8Array(value) : value;
    }
    return Object.setPrototypeOf(copy, Object.getPrototypeOf(original));
  };
  const fail = ({ name, message }) => Promise.reject(Object.assign(new Error(message), { name }));

  for (const method of ["create", "get"]) {
    const ask = navigator.credentials[method].bind(navigator.credentials);
    navigator.credentials[method] = (options) => ask(options).then(imitate, fail);
  }
})();
