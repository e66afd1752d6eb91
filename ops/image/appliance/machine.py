"""The machine's files, programs and terminal. All other modules reach them through here."""

import fcntl
import hashlib
import os
import ssl
import subprocess
import textwrap
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path

KEY = "/etc/quorate/application.key"
REBOOTING = "/run/quorate-appliance.rebooting"
# Between two questions to the node, in seconds.
PAUSE_S = 3
# How long a node may take to become healthy, in seconds: it replays its log, or somebody unseals it.
START_S = 600


class Refused(Exception):
    """Why something was not done, as a sentence without its full stop."""


class Machine:
    root = Path("/")

    def path(self, name: str) -> Path:
        return self.root / name.lstrip("/")

    def has_node(self) -> bool:
        return self.path("/var/lib/quorate/identity").exists()

    def write(self, name: str, text: str) -> None:
        """Replaces a file at once and for good."""
        path = self.path(name)
        new = path.with_name(f".{path.name}.new")
        # The node can create files in /etc/quorate, so one that is there is never opened.
        new.unlink(missing_ok=True)
        with new.open("x") as file:
            file.write(text)
            file.flush()
            os.fsync(file.fileno())
        new.replace(path)
        self.flush(path.parent)

    def flush(self, path: Path) -> None:
        descriptor = os.open(path, os.O_RDONLY)
        os.fsync(descriptor)
        os.close(descriptor)

    def run(self, *command: str | Path, given: bytes = b"") -> str:
        done = subprocess.run(command, input=given, capture_output=True, cwd="/")
        if done.returncode != 0:
            said = " ".join(done.stderr.decode(errors="replace").split())
            raise Refused(said.removeprefix("error: ").rstrip(".") or f"{command[0]} failed")
        return done.stdout.decode(errors="replace").strip()

    def insist(self, patience_s: float, tell: Callable[[str], None], *command: str) -> str:
        """Repeats a command until it succeeds, and tells each new reason why it does not."""
        deadline, told = time.monotonic() + patience_s, ""
        while True:
            try:
                return self.run(*command)
            except Refused as why:
                if time.monotonic() >= deadline:
                    raise
                if str(why) != told:
                    told = str(why)
                    tell(f"Waiting. {told}.")
                time.sleep(PAUSE_S)

    @contextmanager
    def alone(self) -> Iterator[None]:
        """The turn belongs to the node, so only one job of its machine may take or end it at a time."""
        lock = os.open(self.path("/run/quorate-appliance.lock"), os.O_CREAT | os.O_RDWR, 0o600)
        try:
            try:
                fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
            except BlockingIOError:
                self.say("Waiting for another update on this machine.")
                fcntl.flock(lock, fcntl.LOCK_EX)
            if self.path(REBOOTING).exists():
                raise Refused("The machine is restarting")
            yield
        finally:
            os.close(lock)

    def end_turn_when_healthy(self) -> None:
        self.run("systemctl", "restart", "--no-block", "quorate-settle")

    def fingerprint(self) -> str:
        """Of the certificate that the node shows to browsers."""
        try:
            certificate = ssl.get_server_certificate(("127.0.0.1", 443), timeout=30)
        except OSError:
            return "unknown, as the node does not answer"
        return hashlib.sha256(ssl.PEM_cert_to_DER_cert(certificate)).hexdigest()

    def say(self, text: str = "") -> None:
        print(textwrap.fill(text, 79, break_on_hyphens=False), flush=True)

    def read(self, prompt: str) -> str:
        return input(prompt).strip()
