"""Vault's command line signs in with groups and claim mappings, also as a user without a matching group."""

import json
import os
import re
from contextlib import suppress
from http.client import IncompleteRead
from typing import Any

from interop import installers
from interop.browser import Browser
from interop.cluster import User
from interop.portal import Portal
from interop.recipe import Recipe
from interop.workspace import DEADLINE_S, Workspace, free_port, require_equal, wait_for

VERSION = "2.0.1"
PROGRAMS = installers.CACHE / "vault/bin"


def install() -> str:
    installers.conda("vault", f"vault=={VERSION}")
    return VERSION


def check(work: Workspace) -> None:
    portal, address = Portal(work), f"127.0.0.1:{free_port()}"
    recipe = Recipe(portal, "Vault", {})
    env = portal.trust | {
        "HOME": str(work.path),
        "PATH": f"{PROGRAMS}:{os.environ['PATH']}",
        "VAULT_ADDR": f"http://{address}",
    }
    work.start("vault", "vault", "server", "-dev", f"-dev-listen-address={address}", env=env)
    wait_for("Vault", lambda: "Root Token:" in work.log("vault"))
    work.run("bash", "-ec", recipe.block("bash"), env=env)

    alice = log_in(portal, portal.cluster.add_user("alice", "vault-admins", "staff"), env)
    require_equal(alice["metadata"], {"role": "staff", "username": "alice", "team": "operations"}, "alice's metadata")
    require_equal(alice["policies"], ["admin", "default"], "alice's policies")

    bob = log_in(portal, portal.cluster.add_user("bob", "staff"), env)
    require_equal(bob["metadata"], {"role": "staff", "username": "bob", "team": "other"}, "bob's metadata")
    require_equal(bob["policies"], ["default"], "bob's policies")


def log_in(portal: Portal, user: User, env: dict[str, str]) -> Any:  # noqa: ANN401
    """Runs `vault login`, opens the URL that it prints, and returns what it reports about the new token."""
    work, name = portal.work, f"login-{user.name}"
    options = ("-method=oidc", "-no-store", "-format=json", "skip_browser=true", f"port={free_port()}")
    process = work.start(name, "vault", "login", *options, env=env)
    url = wait_for("the sign-in URL", lambda: re.search(r"(https://\S+)\s", work.log(name)))[1]
    # Once it has the token, Vault can exit before it has sent all of its own last page.
    with suppress(IncompleteRead):
        Browser(portal).sign_in(url, user)
    require_equal(process.wait(DEADLINE_S), 0, f"the exit code of vault login ({work.log(name)})")
    output = work.log(name)
    return json.loads(output[output.index("{") :])["auth"]
