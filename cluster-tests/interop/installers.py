"""Installs clients. Those from PyPI and conda-forge have pinned versions, and are kept in target/interop."""

import re
import shutil
import subprocess
import sys
from pathlib import Path

from interop import REPOSITORY
from interop.workspace import Word, require

CACHE = REPOSITORY / "target/interop"
TIMEOUT_S = 1800


def apt(*packages: str) -> str:
    """Installs the missing Debian packages, and returns the first one's version, which Debian's release determines."""
    if missing := [package for package in packages if not debian_version(package)]:
        get = ["env", "DEBIAN_FRONTEND=noninteractive", "apt-get", "-qq", "-o", "DPkg::Lock::Timeout=600"]
        run(*get, "update")
        run(*get, "install", "-y", "--no-install-recommends", *missing)
    return debian_version(packages[0])


def unpack(name: str, *packages: str) -> str:
    """Unpacks Debian packages and missing or outdated dependencies into `CACHE / name`, for a `network.Machine`.

    Installing them would start services, or change how this machine logs users in. Returns the first one's version.
    """
    home = CACHE / name
    marker, wanted = home / "installed", " ".join(packages)
    if not marker.exists() or marker.read_text() != wanted:
        print(f"ops/dev/interop: unpacking {wanted} into {home}", file=sys.stderr)
        shutil.rmtree(home, ignore_errors=True)
        for directory in ("bin", "sbin", "lib"):
            (home / "usr" / directory).mkdir(parents=True)
            (home / directory).symlink_to(f"usr/{directory}")
        run("apt-get", "-qq", "update")
        plan = run("apt-get", "install", "--simulate", "--no-install-recommends", *packages)
        # This includes upgrades, because a package can need a newer library than this machine has.
        needed = re.findall(r"^Inst (\S+)", plan, re.MULTILINE)
        run("env", "--chdir", home, "apt-get", "-qq", "download", *{*packages, *needed})
        extract = 'dpkg-deb --fsys-tarfile "$0" | tar --extract --keep-directory-symlink --directory "$1"'
        for archive in home.glob("*.deb"):
            run("bash", "-o", "pipefail", "-c", extract, archive, home)
        marker.write_text(wanted)
    return run("dpkg-deb", "--field", next(home.glob(f"{packages[0]}_*.deb")), "Version").strip()


def pip(name: str, *packages: str) -> None:
    """Installs packages, each given as NAME==VERSION, into the virtual environment `CACHE / name`."""
    home = CACHE / name
    install_once(
        home,
        packages,
        [sys.executable, "-m", "venv", home],
        [home / "bin/pip", "install", "--quiet", "--no-cache-dir", "--no-compile", *packages],
    )


def conda(name: str, *packages: str) -> None:
    """Installs packages from conda-forge, each given as NAME==VERSION, into `CACHE / name`."""
    home = CACHE / name
    create: list[Word] = ["micromamba", "create", "--quiet", "--yes", "--root-prefix", CACHE / "micromamba"]
    install_once(home, packages, [*create, "--prefix", home, "--override-channels", "-c", "conda-forge", *packages])


def install_once(home: Path, packages: tuple[str, ...], *commands: list[Word]) -> None:
    require(all("==" in package for package in packages), f"each of {packages} needs a version")
    marker, wanted = home / "installed", " ".join(packages)
    if marker.exists() and marker.read_text() == wanted:
        return
    print(f"ops/dev/interop: installing {wanted} into {home}", file=sys.stderr)
    shutil.rmtree(home, ignore_errors=True)
    CACHE.mkdir(parents=True, exist_ok=True)
    for command in commands:
        run(*command)
    marker.write_text(wanted)


def debian_version(package: str) -> str:
    """Empty if the package is not installed."""
    query = ["dpkg-query", "--show", "--showformat=${db:Status-Status} ${Version}", package]
    status, _, version = subprocess.run(query, capture_output=True, text=True).stdout.partition(" ")
    return version if status == "installed" else ""


def run(*words: Word) -> str:
    done = subprocess.run([str(word) for word in words], capture_output=True, text=True, timeout=TIMEOUT_S)
    require(done.returncode == 0, f"{done.args}: exit {done.returncode}\n{done.stdout}{done.stderr}")
    return done.stdout
