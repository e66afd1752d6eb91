"""WebKitGTK, which has Safari's engine, enrols an authenticator app, and signs in to the portal and the console.

It has no passkeys.
"""

from pathlib import Path

from interop import installers
from interop.clients._pages import Site
from interop.webdriver import Session
from interop.workspace import Workspace, free_port

TRUSTED = "/etc/ssl/certs/ca-certificates.crt"


def install() -> str:
    return installers.apt("webkit2gtk-driver", "xvfb", "xauth")


def check(work: Workspace) -> None:
    site = Site(work)
    browser = start(work, site)
    site.enrol_app_and_sign_in(browser)
    site.use_console(browser)


def start(work: Workspace, site: Site) -> Session:
    # Only for this run, because ops/dev/interop has its own mount namespace.
    work.run("mount", "--bind", site.cluster.ca_file, TRUSTED)
    work.cleanup.callback(work.run, "umount", "--lazy", TRUSTED)
    port = free_port()
    display = ("xvfb-run", "--auto-servernum", "--server-args", "-screen 0 1280x1024x24")
    env = {"HOME": str(work.path), "TMPDIR": str(work.path), "GIO_USE_PROXY_RESOLVER": "dummy"}
    work.start("webkit", *display, "WebKitWebDriver", f"--port={port}", env=env)
    program = next(Path("/usr/lib").glob("*/webkit2gtk-4.1/MiniBrowser"))
    return Session(work, port, {"webkitgtk:browserOptions": {"binary": str(program), "args": ["--automation"]}})
