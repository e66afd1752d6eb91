"""Debian's updates, installed in the node's turn: a package may restart the network, or break the machine."""

from .machine import REBOOTING, Machine
from .upgrade import Installer

REBOOT_REQUIRED = "/run/reboot-required"


def update(machine: Machine) -> None:
    """A refusal ends the attempt; systemd makes the next one."""
    required = machine.path(REBOOT_REQUIRED)
    machine.run("apt-get", "update", "--error-on=any")
    if "\nInst " not in machine.run("apt-get", "--simulate", "dist-upgrade") and not required.exists():
        machine.say("There are no updates.")
        return
    Installer(machine).require_room()
    try:
        take_turn(machine)
        install(machine)
        if required.exists():
            # Another node may have failed meanwhile.
            take_turn(machine)
            reboot(machine)
    finally:
        if not machine.path(REBOOTING).exists():
            machine.end_turn_when_healthy()


def install(machine: Machine) -> None:
    before = machine.run("dpkg-query", "--show")
    try:
        machine.run("unattended-upgrade")
    finally:
        # After any change: only a restart shows that the machine still starts, before the next one is updated.
        if machine.run("dpkg-query", "--show") != before:
            machine.path(REBOOT_REQUIRED).touch()


def reboot(machine: Machine) -> None:
    machine.say("Restarting the machine.")
    # The node stays healthy for a moment, in which no other job may end its turn.
    machine.path(REBOOTING).touch()
    machine.run("systemctl", "reboot", "--check-inhibitors=no")


def take_turn(machine: Machine) -> None:
    if machine.has_node():
        machine.run("quorate", "restart-turn", "take")


def settle(machine: Machine) -> None:
    """After each start and each job: ends the turn, which is refused until the node is healthy."""
    Installer(machine).resume()
    if machine.has_node():
        machine.run("quorate", "restart-turn", "end")
