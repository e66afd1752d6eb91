"""Runs the scenarios one after the other, and prints one line for each. A failure does not stop the others."""

import argparse
import importlib
import pkgutil
import signal
import sys
import time
import traceback
from types import ModuleType

from interop import clients
from interop.workspace import Workspace


def main() -> int:
    known = scenarios()
    parser = argparse.ArgumentParser(prog="ops/dev/interop", description="Test Quorate with outside clients.")
    parser.add_argument("--list", action="store_true", help="list the clients")
    parser.add_argument("names", nargs="*", metavar="NAME", help="the clients to test (default: all)")
    arguments = parser.parse_args()
    if unknown := [name for name in arguments.names if name not in known]:
        parser.error(f"unknown client {', '.join(unknown)}; see --list")
    names = arguments.names or list(known)
    if arguments.list:
        for name in names:
            print(f"{name:<22}{(known[name].__doc__ or '-').splitlines()[0]}")
        return 0
    # Unwinds like Ctrl-C, which stops the scenario's processes.
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    results = [run(name, known[name]) for name in names]
    return 0 if all(results) else 1


def scenarios() -> dict[str, ModuleType]:
    names = [module.name for module in pkgutil.iter_modules(clients.__path__) if not module.name.startswith("_")]
    return {name.replace("_", "-"): importlib.import_module(f"{clients.__name__}.{name}") for name in names}


def run(name: str, scenario: ModuleType) -> bool:
    started, version, passed = time.monotonic(), "-", True
    try:
        version = scenario.install()
        with Workspace(name) as work:
            scenario.check(work)
    except Exception:
        traceback.print_exc()
        passed = False
    result = "passed" if passed else "FAILED"
    print(f"{name:<22}{result} {time.monotonic() - started:4.0f} s  {version}", flush=True)
    return passed


sys.exit(main())
