"""A portal behind a load balancer that gives each new connection to the next node."""

import functools
import itertools
import select
import socket
import socketserver
import ssl
import threading
from contextlib import suppress
from pathlib import Path

from interop.cluster import Cluster
from interop.workspace import Workspace, free_port, wait_for

HOST = "login.example.org"


class Portal:
    def __init__(self, work: Workspace) -> None:
        self.work = work
        self.cluster = Cluster(work)
        port = free_port()
        self.url = f"https://{HOST}:{port}"
        resolve_to_loopback(work, HOST)
        self.cluster.quorate("portal", "create", "login", "--url", self.url)
        for node in self.cluster.nodes:
            wait_for("the portal's certificate", functools.partial(self.has_certificate, node.https_port))
        # The variables that make OpenSSL, Go and requests trust the portal.
        self.trust = dict.fromkeys(("SSL_CERT_FILE", "REQUESTS_CA_BUNDLE"), str(self.cluster.ca_file))
        turns = itertools.cycle(self.cluster.nodes)

        class Connection(socketserver.BaseRequestHandler):
            def handle(self) -> None:
                with suppress(OSError), socket.create_connection(("127.0.0.1", next(turns).https_port)) as node:
                    relay(self.request, node)

        balancer = work.cleanup.enter_context(Balancer(("127.0.0.1", port), Connection))
        threading.Thread(target=balancer.serve_forever, daemon=True).start()
        work.cleanup.callback(balancer.shutdown)

    def has_certificate(self, port: int) -> bool:
        """Each node adds a new portal's name to its certificate a moment after the portal is created."""
        context = ssl.create_default_context(cafile=self.cluster.ca_file)
        with socket.create_connection(("127.0.0.1", port)) as plain, context.wrap_socket(plain, server_hostname=HOST):
            return True


class Balancer(socketserver.ThreadingTCPServer):
    daemon_threads = True


def resolve_to_loopback(work: Workspace, host: str) -> None:
    """Only for this run, because ops/dev/interop has its own mount namespace."""
    hosts = work.write("hosts", f"127.0.0.1 {host}\n{Path('/etc/hosts').read_text()}")
    work.run("mount", "--bind", hosts, "/etc/hosts")
    work.cleanup.callback(work.run, "umount", "--lazy", "/etc/hosts")


def relay(first: socket.socket, second: socket.socket) -> None:
    """Copies data in both directions until either side closes its connection."""
    peers = {first: second, second: first}
    while True:
        for source in select.select(peers, [], [])[0]:
            if not (data := source.recv(65_536)):
                return
            peers[source].sendall(data)
