// The hardware of a phone, and its link to a push service. It runs before each page, and is set through localStorage.

(() => {
  const now = Date.now;
  Date.now = () => now() + Number(localStorage.clock_ms ?? 0);

  if (localStorage.safari) {
    Object.defineProperties(navigator, { standalone: { value: false }, maxTouchPoints: { value: 5 } });
  }

  // The camera sees the PNG file in `window.inSight`.
  navigator.mediaDevices.getUserMedia = async () => {
    if (!window.inSight) throw new DOMException("no camera", "NotFoundError");
    const picture = await createImageBitmap(new Blob([Uint8Array.from(atob(inSight), (byte) => byte.charCodeAt(0))]));
    window.inSight = undefined;
    const canvas = Object.assign(document.createElement("canvas"), { width: picture.width, height: picture.height });
    const stream = canvas.captureStream();
    const film = () => {
      // No hand holds still, and no decoder reads every single frame.
      const zoom = 1 - Math.random() / 5;
      const context = canvas.getContext("2d");
      context.fillRect(0, 0, canvas.width, canvas.height);
      context.drawImage(picture, 0, 0, picture.width * zoom, picture.height * zoom);
      if (stream.active) setTimeout(film, 100);
    };
    film();
    return stream;
  };

  // Chromium itself would subscribe at Google's service.
  const unsubscribe = async () => delete localStorage.endpoint;
  // The browser's keys in RFC 8291, appendix A.
  const p256dh = "BCVxsr7N_eNgVRqvHtD0zTZsEc6-VV-JvLexhqUzORcxaOzi6-AYWXvTBHm4bjyPjs7Vd8pZGH6SRpkNtoIAiw4";
  const toJSON = () => ({ keys: { p256dh, auth: "BTBZMqHH6r4Tts7J_aSIgg" } });
  const subscription = async () =>
    localStorage.endpoint ? { endpoint: localStorage.endpoint, unsubscribe, toJSON } : null;
  PushManager.prototype.getSubscription = subscription;
  PushManager.prototype.subscribe = async ({ applicationServerKey }) => {
    if (!localStorage.service) throw new DOMException("no push service", "AbortError");
    const key = btoa(String.fromCharCode(...new Uint8Array(applicationServerKey)));
    localStorage.endpoint = `${localStorage.service}/${key.replaceAll("+", "-").replaceAll("/", "_").replace("=", "")}`;
    return subscription();
  };
})();
