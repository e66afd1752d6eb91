"""A stand-in for reCAPTCHA: its script for browsers, and siteverify. Its keys are "public" and "private".

A token is the verdict that it gets, once; `window.verdict` overrides fields of it. The server prints its port as one
line of JSON once it listens, and exits when its standard input is closed.
"""

import argparse
import json
import sys
import threading
import urllib.parse
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

SCRIPT = """
const token = (key, more) => JSON.stringify({
  success: key === "public", hostname: location.hostname, id: Math.random(), ...more, ...window.verdict });
let ticked = "";
window.grecaptcha = {
  ready: (then) => then(),
  execute: async (key, { action }) => token(key, { action, score: 0.9 }),
  getResponse: () => ticked,
  render(place, { sitekey }) {
    place.innerHTML = '<label class="option"><input type="checkbox">I am not a robot</label>';
    place.addEventListener("change", () => { ticked = token(sitekey); });
  },
};
"""

parser = argparse.ArgumentParser()
parser.add_argument("--record", required=True, type=Path)
arguments = parser.parse_args()
used: set[str] = set()


class Handler(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        self.answer("/recaptcha/api.js", "text/javascript", SCRIPT)

    def do_POST(self) -> None:
        form = dict(urllib.parse.parse_qsl(self.rfile.read(int(self.headers["Content-Length"])).decode()))
        with arguments.record.open("a") as record:
            print(json.dumps(form), file=record)
        verdict = form["response"]
        if form["secret"] != "private":
            verdict = json.dumps({"success": False, "error-codes": ["invalid-input-secret"]})
        elif verdict in used:
            verdict = json.dumps({"success": False, "error-codes": ["timeout-or-duplicate"]})
        used.add(form["response"])
        self.answer("/recaptcha/api/siteverify", "application/json", verdict)

    def answer(self, path: str, kind: str, body: str) -> None:
        self.send_response_only(200 if self.path.split("?")[0] == path else 404)
        self.send_header("Content-Type", kind)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body.encode())


server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
threading.Thread(target=server.serve_forever, daemon=True).start()
print(json.dumps({"port": server.server_port}), flush=True)
sys.stdin.read()
