"""A scenario's temporary directory and processes, and ways to wait for and check its results."""

import os
import random
import shlex
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Mapping
from contextlib import ExitStack, suppress
from pathlib import Path
from types import TracebackType
from typing import Self, TypeVar

from interop import REPOSITORY

# Long enough for a large application to start on a busy machine.
DEADLINE_S = 180
STOP_S = 10
# Below the ports of ops/test, and below the kernel's ephemeral range.
PORTS = iter(random.sample(range(10_000, 12_000), 2_000))

T = TypeVar("T")
Word = str | int | Path


class Failure(Exception):
    """A client did not behave as expected."""


class Workspace:
    """On exit, stops all processes and deletes the directory. After a failure, the logs are kept below target."""

    def __init__(self, name: str) -> None:
        self.name = name
        self.path = Path(tempfile.mkdtemp(prefix="quorate-interop-"))
        # Some clients refuse to run as root, and must reach their own subdirectory.
        self.path.chmod(0o711)
        # Scenarios can add their own steps, which run in reverse order.
        self.cleanup = ExitStack()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, kind: object, error: BaseException | None, trace: TracebackType | None) -> None:
        try:
            self.cleanup.close()
            if error:
                self.keep_logs()
        finally:
            shutil.rmtree(self.path)

    def write(self, name: str, text: str) -> Path:
        file = self.path / name
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(text)
        return file

    def run(
        self, *words: Word, stdin: str = "", env: Mapping[str, str] | None = None, timeout_s: float = DEADLINE_S
    ) -> str:
        """Runs a command that must succeed, and returns its standard output."""
        done = self.attempt(*words, stdin=stdin, env=env, timeout_s=timeout_s)
        require(done.returncode == 0, f"{shlex.join(done.args)}: exit {done.returncode}\n{done.stdout}{done.stderr}")
        return done.stdout

    def attempt(
        self, *words: Word, stdin: str = "", env: Mapping[str, str] | None = None, timeout_s: float = DEADLINE_S
    ) -> subprocess.CompletedProcess[str]:
        """Runs a command that may fail."""
        return subprocess.run(
            [str(word) for word in words],
            input=stdin,
            env={**os.environ, **(env or {})},
            cwd=self.path,
            capture_output=True,
            text=True,
            errors="replace",
            timeout=timeout_s,
        )

    def start(self, name: str, *words: Word, env: Mapping[str, str] | None = None) -> subprocess.Popen[bytes]:
        """Starts a program that stays in the foreground. Its output goes to the log with this name."""
        with (self.path / f"{name}.log").open("ab") as log:
            process = subprocess.Popen(
                [str(word) for word in words],
                env={**os.environ, **(env or {})},
                cwd=self.path,
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                process_group=0,
            )
        self.cleanup.callback(stop, process)
        return process

    def log(self, name: str) -> str:
        return (self.path / f"{name}.log").read_text(errors="replace")

    def keep_logs(self) -> None:
        kept = REPOSITORY / "target/interop/logs" / self.name
        shutil.rmtree(kept, ignore_errors=True)
        kept.mkdir(parents=True)
        for log in self.path.glob("*.log"):
            shutil.copy(log, kept)
        print(f"ops/dev/interop: the logs of {self.name} are in {kept}", file=sys.stderr)


def stop(process: subprocess.Popen[bytes]) -> None:
    """Stops a process from `Workspace.start`, and its children."""
    if process.returncode is not None:
        return
    for number in (signal.SIGTERM, signal.SIGKILL):
        with suppress(ProcessLookupError):
            os.killpg(process.pid, number)
        with suppress(subprocess.TimeoutExpired):
            process.wait(STOP_S)


def require(condition: object, message: str) -> None:
    if not condition:
        raise Failure(message)


def require_equal(actual: object, expected: object, what: str) -> None:
    require(actual == expected, f"{what}: expected {expected!r}, got {actual!r}")


def wait_for(what: str, probe: Callable[[], T | None], deadline_s: float = DEADLINE_S) -> T:
    """Returns the first true result of `probe`. An OSError or a Failure counts as "not yet"."""
    deadline, last = time.monotonic() + deadline_s, None
    while time.monotonic() < deadline:
        try:
            if result := probe():
                return result
        except (OSError, Failure) as error:
            last = error
        time.sleep(0.2)
    raise Failure(f"waited {deadline_s} s for {what}") from last


def wait_for_port(port: int, host: str = "127.0.0.1") -> None:
    wait_for(f"a listener on {host}:{port}", lambda: socket.create_connection((host, port), 1)).close()


def free_port() -> int:
    """A port that is free for TCP and UDP, and that this process has not returned before."""
    for port in PORTS:
        with suppress(OSError), socket.socket() as tcp, socket.socket(type=socket.SOCK_DGRAM) as udp:
            tcp.bind(("", port))
            udp.bind(("", port))
            return port
    raise Failure("no free port is left")
