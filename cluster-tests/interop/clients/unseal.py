"""A sealed node is unsealed after each start by a TPM (swtpm), an HSM (SoftHSM) and Vault, with the guide's recipes."""

import os
import re
import secrets
import signal
import subprocess

from interop import REPOSITORY, installers
from interop.clients import vault
from interop.cluster import Node, program
from interop.workspace import DEADLINE_S, Workspace, free_port, require, require_equal, stop, wait_for, wait_for_port

PIN = "246810"


def install() -> str:
    swtpm, softhsm = installers.apt("swtpm", "tpm2-tools"), installers.apt("softhsm2", "opensc")
    return f"swtpm {swtpm}, SoftHSM {softhsm}, Vault {vault.install()}"


def check(work: Workspace) -> None:
    passphrase, node = secrets.token_urlsafe(24), Node(work, "node", "127.0.0.1")
    node.config.write_text(re.sub(r"key\.file = .*", "key.unseal = true", node.config.read_text()))
    node.quorate("init", "--ca-out", work.path / "ca.pem", stdin=passphrase)
    node.launch({})

    tpm, env = start_tpm(work)
    stop(follow_recipe(node, "TPM", passphrase, env))
    # By default, a TPM locks after three.
    for _ in range(5):
        tpm.kill()
        tpm.wait(DEADLINE_S)
        tpm, env = start_tpm(work)
        work.run("env", "--chdir", work.path / "TPM", "./passphrase", env=env | {"PATH": os.environ["PATH"]})

    unit = follow_recipe(node, "PKCS #11 HSM", passphrase, prepare_hsm(work))
    work.write("PKCS/pin", "135791")
    restart(node)
    require_equal(unit.wait(DEADLINE_S), 1, "the exit code after a wrong PIN")

    server, env = start_vault(work)
    follow_recipe(node, "Vault", passphrase, env)
    # The recipe finds no answer, and the unit tries again.
    server.send_signal(signal.SIGSTOP)
    restart(node)
    wait_for("a retry", lambda: "retrying" in work.log("Vault"))
    server.send_signal(signal.SIGCONT)
    node.wait_until_ready()


def follow_recipe(node: Node, heading: str, passphrase: str, env: dict[str, str]) -> subprocess.Popen[bytes]:
    """Runs the recipe and the unit's program, which has to unseal the node at once and after a restart."""
    work, name = node.work, heading.split()[0]
    section = (REPOSITORY / "docs/guide/operate/keys.md").read_text().partition(f"\n### {heading}\n")[2]
    recipe = section.partition("```bash\n")[2].partition("```")[0]
    require(recipe, f"the guide has no recipe for {heading}")
    recipe = recipe.replace("https://vault.example.org:8200", env.get("VAULT_ADDR", ""))
    folder = work.write(f"{name}/pin", PIN).parent
    env = env | {
        "PATH": f"{program().parent}:{vault.PROGRAMS}:{os.environ['PATH']}",
        "QUORATE_SOCKET": str(work.path / "node/quorate.sock"),
    }
    work.run("env", "--chdir", folder, "bash", "-ec", recipe, env=env | {"PASSPHRASE": passphrase})
    (folder / "passphrase").chmod(0o700)
    restart(node)
    words = ("env", "--chdir", folder, REPOSITORY / "ops/debian/unseal-on-start", folder / "passphrase")
    unit = work.start(name, *words, env=env | {"HOME": str(folder)})
    node.wait_until_ready()
    restart(node)
    node.wait_until_ready()
    return unit


def restart(node: Node) -> None:
    node.stop()
    node.launch({})


def start_tpm(work: Workspace) -> tuple[subprocess.Popen[bytes], dict[str, str]]:
    socket = work.path / "tpm.sock"
    socket.unlink(missing_ok=True)
    options = ("--server", f"type=unixio,path={socket}", "--ctrl", f"type=unixio,path={socket}.ctrl")
    state = ("--tpmstate", f"dir={work.path}", "--flags", "not-need-init,startup-clear")
    tpm = work.start("swtpm", "swtpm", "socket", "--tpm2", *options, *state)
    wait_for("swtpm", socket.exists)
    return tpm, {"TPM2TOOLS_TCTI": f"swtpm:path={socket}"}


def prepare_hsm(work: Workspace) -> dict[str, str]:
    tokens = work.path / "tokens"
    tokens.mkdir()
    env = {"SOFTHSM2_CONF": str(work.write("softhsm2.conf", f"directories.tokendir = {tokens}\n"))}
    work.run("softhsm2-util", "--init-token", "--free", "--label", "quorate", "--pin", PIN, "--so-pin", PIN, env=env)
    return env


def start_vault(work: Workspace) -> tuple[subprocess.Popen[bytes], dict[str, str]]:
    port = free_port()
    env = {"HOME": str(work.path), "VAULT_ADDR": f"http://127.0.0.1:{port}"}
    options = ("-dev", f"-dev-listen-address=127.0.0.1:{port}")
    server = work.start("vault-server", vault.PROGRAMS / "vault", "server", *options, env=env)
    wait_for_port(port)
    wait_for("Vault", lambda: "Root Token:" in work.log("vault-server"))
    return server, env
