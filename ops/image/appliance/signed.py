"""Upgrade files: an SSH signature, followed by the Debian package that it signs.

Whoever can upload a file, and the node itself, must not become root by it. So a file is read once, into memory, and
nothing looks at the package before its signature is verified with a key that only root can add.
"""

import os
import stat
from pathlib import Path
from tempfile import NamedTemporaryFile

from .machine import Machine, Refused

SIGNERS = "/etc/quorate-appliance/signers"
# A signature that the same key has made for another purpose does not count.
NAMESPACE = "quorate-upgrade"
END = b"-----END SSH SIGNATURE-----\n"
# As in the console.
FILE_BYTES = 128 << 20
# Enough for RSA with 16,384 bits.
SIGNATURE_BYTES = 8192


def read(path: Path) -> bytes:
    """Follows no link, and waits for no pipe."""
    with open(os.open(path, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK), "rb") as file:
        if not stat.S_ISREG(os.fstat(file.fileno()).st_mode):
            raise Refused(f"{path} is not a file")
        content = file.read(FILE_BYTES + 1)
    if len(content) > FILE_BYTES:
        raise Refused(f"The file is larger than {FILE_BYTES >> 20} MiB, so it is no upgrade file")
    return content


def verified_package(machine: Machine, content: bytes) -> bytes:
    signature, end, package = content.partition(END)
    if not end or len(signature) > SIGNATURE_BYTES:
        raise Refused("The file has no signature; use the .upgrade file of the release")
    signers = machine.path(SIGNERS)
    if not signers.exists():
        raise Refused("This appliance trusts no signing key yet; add one with `upgrade --trust KEY.pub`")
    with NamedTemporaryFile(dir=machine.path("/run"), buffering=0) as file:
        file.write(signature + end)
        verify = ("ssh-keygen", "-Y", "verify", "-f", signers, "-I", "release", "-n", NAMESPACE, "-s", file.name)
        try:
            machine.run(*verify, given=package)
        except Refused:
            raise Refused("The file is damaged, or not signed with a key that this appliance trusts") from None
    return package


def trust(machine: Machine, file: Path) -> None:
    key = b" ".join(read(file).split()[:2])
    try:
        fingerprint = machine.run("ssh-keygen", "-l", "-f", "-", given=key).split()[1]
    except Refused:
        raise Refused(f"{file} is not a public SSH key") from None
    signers = machine.path(SIGNERS)
    machine.write(SIGNERS, (signers.read_text() if signers.exists() else "") + f"release {key.decode()}\n")
    machine.say(f"Trusted for upgrades: {fingerprint}")
