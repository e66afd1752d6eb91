"""A network configuration, from what an operator types. Each ValueError says what is wrong."""

import re
from dataclasses import dataclass
from ipaddress import IPv4Address, IPv4Interface, IPv6Address, IPv6Interface, ip_address, ip_interface

Address = IPv4Address | IPv6Address
Interface = IPv4Interface | IPv6Interface


@dataclass(frozen=True)
class Network:
    address: Interface
    gateway: Address
    dns: list[Address]

    @property
    def host(self) -> str:
        """The address as it is written before a port."""
        return f"[{self.address.ip}]" if self.address.version == 6 else str(self.address.ip)


def own_address(text: str) -> Interface:
    host, _, prefix = text.partition("/")
    address = unicast(host)
    if not re.fullmatch("[0-9]{1,3}", prefix):
        raise ValueError(f"Add the length of the prefix, as in {host}/{24 if address.version == 4 else 64}.")
    if not 0 < int(prefix) < address.max_prefixlen:
        raise ValueError(f"The length of the prefix must be from 1 to {address.max_prefixlen - 1}.")
    if address.is_link_local:
        raise ValueError(f"{address} is link-local: other networks cannot reach it.")
    own = ip_interface(text)
    require_host(address, own)
    return own


def gateway(text: str, own: Interface) -> Address:
    address = unicast(text)
    if address == own.ip:
        raise ValueError("That is this machine's own address. Enter the router's.")
    if address not in own.network and not (address.version == own.version == 6 and address.is_link_local):
        raise ValueError(f"The gateway must be in this machine's network, {own.network}.")
    require_host(address, own)
    return address


def dns_servers(text: str, own: Interface) -> list[Address]:
    servers = list(dict.fromkeys(unicast(word) for word in text.replace(",", " ").split()))
    if not 1 <= len(servers) <= 3:
        raise ValueError("Enter one to three addresses, with spaces between them.")
    if any(server.version != own.version for server in servers):
        raise ValueError(f"This machine can reach only IPv{own.version} addresses.")
    return servers


def unicast(text: str) -> Address:
    try:
        address = ip_address(text)
    except ValueError:
        raise ValueError(f"{text!r} is not an IP address, such as 192.0.2.10.") from None
    if "%" in text or address.is_multicast or address.is_loopback or address.is_unspecified or address.is_reserved:
        raise ValueError(f"{address} cannot be the address of a machine in a network.")
    return address


def require_host(address: Address, own: Interface) -> None:
    network = own.network
    if network.num_addresses > 2 and address in (network.network_address, network.broadcast_address):
        raise ValueError(f"{address} stands for the whole network {network}, not for one machine.")
