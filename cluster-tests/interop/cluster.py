"""Three real nodes, and users with a password and an authenticator app."""

import base64
import functools
import hmac
import itertools
import json
import os
import secrets
import ssl
import subprocess
import time
import urllib.request
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from interop import REPOSITORY
from interop.workspace import Word, Workspace, free_port, stop, wait_for

# The application that every cluster has. It requires a password and a code.
APPLICATION = "mfa"
PERIOD_S = 30


class Cluster:
    """Returns once all nodes are voters. `host` is the address of their RADIUS and LDAP listeners."""

    def __init__(self, work: Workspace, host: str = "127.0.0.1") -> None:
        self.work = work
        self.nodes = [Node(work, f"node-{number}", host) for number in (1, 2, 3)]
        first = self.nodes[0]
        self.ca_file = work.path / "ca.pem"
        first.quorate("init", "--ca-out", self.ca_file)
        first.start()
        for node in self.nodes[1:]:
            token = first.json("join-token", "create")["token"]
            node.quorate("join", f"127.0.0.1:{first.cluster_port}", "--token", token)
            node.start()
        wait_for("three voters", lambda: [node["role"] for node in first.json("status")["nodes"]].count("voter") == 2)
        self.quorate("application", "create", APPLICATION, "--factor", "password", "--factor", "code")
        work.cleanup.callback(self.save_audit_log)

    def running(self) -> list["Node"]:
        return [node for node in self.nodes if node.process.poll() is None]

    def quorate(self, *words: Word, stdin: str = "") -> str:
        """Runs a command on a running node, and waits until the others have applied its changes."""
        first, *others = self.running()
        output = first.quorate(*words, stdin=stdin)
        index = first.json("status")["applied_index"]
        wait_for("replication", lambda: all(node.json("status")["applied_index"] >= index for node in others))
        return output

    def json(self, *words: Word, stdin: str = "") -> Any:  # noqa: ANN401
        return json.loads(self.quorate(*words, "--json", stdin=stdin))

    def add_user(self, name: str, *groups: str) -> "User":
        """Creates a local user with a display name, the address NAME@example.org and a TOTP token."""
        user = User(name, f"{secrets.token_urlsafe(15)}-Pw1.", secrets.token_bytes(20))
        display_name = f"{name.title()} Example"
        self.quorate("user", "create", name, "--display-name", display_name, "--password-stdin", stdin=user.password)
        memberships = itertools.chain.from_iterable(("--group", group) for group in groups)
        self.quorate("user", "change", name, "--attribute", f"email={name}@example.org", *memberships)
        self.quorate("token", "create", name, "--seed-stdin", "--verified", stdin=base64.b32encode(user.seed).decode())
        return user

    def restart(self, env: Mapping[str, str]) -> None:
        """Stops all nodes, and starts them with these environment variables."""
        for node in self.nodes:
            node.stop()
        for node in self.nodes:
            node.launch(env)
        for node in self.nodes:
            node.wait_until_ready()

    def save_audit_log(self) -> None:
        """Puts the audit log among the logs that are kept after a failure."""
        for node in self.running()[:1]:
            listed = self.work.attempt(program(), "--config", node.config, "audit", "list", "--json")
            self.work.write("audit.log", listed.stdout + listed.stderr)


class Node:
    process: subprocess.Popen[bytes]

    def __init__(self, work: Workspace, name: str, host: str) -> None:
        self.work, self.name, self.host = work, name, host
        self.cluster_port, self.https_port = free_port(), free_port()
        self.radius_port, self.radsec_port = free_port(), free_port()
        self.ldap_port, self.ldaps_port = free_port(), free_port()
        home = work.path / name
        self.config = work.write(
            f"{name}/quorate.toml",
            f"""
            node = {{ name = "{name}", data_dir = "{home}/data", drain_wait_s = 0 }}
            api.socket = "{home}/quorate.sock"
            key.file = "{home}/application.key"
            cluster = {{ listen = "127.0.0.1:{self.cluster_port}", advertise = "127.0.0.1:{self.cluster_port}" }}
            https.listen = "127.0.0.1:{self.https_port}"
            radius = {{ listen = "{host}:{self.radius_port}", radsec_listen = ["{host}:{self.radsec_port}"] }}
            ldap = {{ listen = "{host}:{self.ldap_port}", ldaps_listen = "{host}:{self.ldaps_port}" }}
            """,
        )

    def start(self) -> None:
        self.launch({})
        self.wait_until_ready()

    def launch(self, env: Mapping[str, str]) -> None:
        self.process = self.work.start(self.name, program(), "--config", self.config, "run", env=env)

    def wait_until_ready(self) -> None:
        trust = ssl.create_default_context(cafile=self.work.path / "ca.pem")
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(0, trust))
        url = f"https://127.0.0.1:{self.https_port}/readyz"
        wait_for(f"{self.name} to be ready", lambda: opener.open(url, timeout=5)).close()

    def stop(self) -> None:
        stop(self.process)

    def quorate(self, *words: Word, stdin: str = "") -> str:
        return self.work.run(program(), "--config", self.config, *words, stdin=stdin)

    def json(self, *words: Word) -> Any:  # noqa: ANN401
        return json.loads(self.quorate(*words, "--json"))


@dataclass
class User:
    name: str
    password: str
    seed: bytes
    last_timestep: int = 0

    def code(self) -> str:
        """An unused code (RFC 6238). Nodes accept the next timestep too, so only a third code in a row has to wait."""
        self.last_timestep = max(self.last_timestep + 1, int(time.time()) // PERIOD_S)
        wait_for("the next code", lambda: time.time() // PERIOD_S + 1 >= self.last_timestep)
        digest = hmac.digest(self.seed, self.last_timestep.to_bytes(8), "sha1")
        offset = digest[-1] & 0xF
        return f"{(int.from_bytes(digest[offset : offset + 4]) & 0x7FFF_FFFF) % 1_000_000:06}"


@functools.cache
def program() -> Path:
    """The program under test: $QUORATE_BIN, or a new build."""
    if chosen := os.environ.get("QUORATE_BIN"):
        return Path(chosen)
    subprocess.run(["cargo", "build", "--locked", "--bin", "quorate"], cwd=REPOSITORY, check=True)
    return REPOSITORY / os.environ.get("CARGO_TARGET_DIR", "target") / "debug/quorate"
