// Reading QR codes within the app. On iOS the camera opens links in Safari, which has none of the app's keys.

import { find, part, pause, show } from "./app-view.js";

/** Between two looks at the picture, in ms. */
const GLANCE_MS = 120;

/** The longer side of the picture that is searched, in pixels: more takes longer and finds no more. */
const SIDE_PX = 960;

const video = find(HTMLVideoElement, "#camera");

/** @type {Promise<unknown> | undefined} */
let loading;

/**
 * The first QR code that the camera sees; none if the screen is left before, or there is no camera.
 * @returns {Promise<string | undefined>}
 */
export async function readCode() {
  let stream;
  show("no-camera", false);
  try {
    stream = await navigator.mediaDevices.getUserMedia({ video: { facingMode: "environment", width: 1280 } });
    video.srcObject = stream;
    show("camera", true);
    await Promise.all([video.play(), (loading ??= loadDecoder())]);
    const canvas = document.createElement("canvas");
    while (!part("scanner").hidden && video.srcObject === stream) {
      const code = glance(canvas);
      if (code) return code;
      await pause(GLANCE_MS);
    }
  } catch {
    loading = undefined;
    show("camera", false);
    show("no-camera", true);
  } finally {
    for (const track of stream?.getTracks() ?? []) track.stop();
  }
  return undefined;
}

/** It is larger than all the rest, and seldom needed. */
function loadDecoder() {
  return new Promise((resolve, reject) => {
    const script = Object.assign(document.createElement("script"), { src: video.dataset.decoder });
    script.addEventListener("load", resolve);
    script.addEventListener("error", reject);
    document.head.append(script);
  });
}

/** @param {HTMLCanvasElement} canvas */
function glance(canvas) {
  const context = canvas.getContext("2d", { willReadFrequently: true });
  if (!context || !video.videoWidth) return undefined;
  const scale = Math.min(1, SIDE_PX / Math.max(video.videoWidth, video.videoHeight));
  [canvas.width, canvas.height] = [video.videoWidth * scale, video.videoHeight * scale];
  context.drawImage(video, 0, 0, canvas.width, canvas.height);
  const { data, width, height } = context.getImageData(0, 0, canvas.width, canvas.height);
  return Reflect.get(window, "jsQR")(data, width, height)?.data;
}
