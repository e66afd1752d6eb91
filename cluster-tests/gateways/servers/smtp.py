"""A real mail server (aiosmtpd) for tests, in a separate process.

It prints its port as one line of JSON once it listens, appends every accepted mail as a line of JSON to --record, and
exits when its standard input is closed.

Options select how it behaves:

  --tls none|starttls|implicit    with --certificate and --key
  --user, --password              who may log in; nobody needs to if not given
  --without MECHANISM             does not offer this way to log in
  --notices                       also record notifications of changed passwords and factors, which
                                  arrive in the background whenever a test creates a token
  --quota N                       refuses everything after N mails, as Gmail does
  --mode ok                       accepts mail
         refuse-recipient         550 to RCPT
         refuse-mail              554 after the mail was sent
         busy                     451 after the mail was sent
         close-after-mail         closes the connection instead of answering
         silent-after-mail        never answers
         silent                   never sends its greeting
"""

import argparse
import asyncio
import email
import email.policy
import itertools
import json
import logging
import ssl
import sys
import threading
from typing import Any

from aiosmtpd.smtp import SMTP, AuthResult, Envelope, LoginPassword, Session

parser = argparse.ArgumentParser()
parser.add_argument("--record", required=True)
parser.add_argument("--tls", default="none")
parser.add_argument("--certificate")
parser.add_argument("--key")
parser.add_argument("--user")
parser.add_argument("--password")
parser.add_argument("--without", action="append")
parser.add_argument("--mode", default="ok")
parser.add_argument("--quota", type=int, default=sys.maxsize)
parser.add_argument("--notices", action="store_true")
arguments = parser.parse_args()

# Suppresses warnings about a missing STARTTLS.
logging.disable(logging.CRITICAL)


def record(entry: dict[str, object]) -> None:
    with open(arguments.record, "a", encoding="utf-8") as file:
        file.write(json.dumps(entry) + "\n")


def decode(raw: bytes) -> dict[str, object]:
    """`content` has the headers as they were sent, followed by the decoded text part."""
    mail: Any = email.message_from_bytes(raw, policy=email.policy.default)
    headers = raw.partition(b"\r\n\r\n")[0].decode("utf-8", "replace")
    text = mail.get_body(("plain",)).get_content().replace("\r\n", "\n").replace("\n", "\r\n")
    html = mail.get_body(("html",))
    return {
        "content": f"{headers}\r\n\r\n{text}",
        "subject": mail["Subject"],
        "html": html and html.get_content(),
        "parts": [part.get_content_type() for part in mail.walk()],
        "images": {part["Content-ID"]: part.get_content().hex() for part in mail.walk() if part["Content-ID"]},
    }


accepted = itertools.count(1)


class Handler:
    async def handle_EHLO(
        self, server: SMTP, session: Session, envelope: Envelope, hostname: str, responses: list[str]
    ) -> list[str]:
        session.host_name = hostname
        self.helo = hostname
        return responses

    async def handle_RCPT(
        self, server: SMTP, session: Session, envelope: Envelope, address: str, options: list[str]
    ) -> str:
        if arguments.mode == "refuse-recipient":
            return "550 5.1.1 no such mailbox: " + address
        envelope.rcpt_tos.append(address)
        return "250 OK"

    async def handle_DATA(self, server: SMTP, session: Session, envelope: Envelope) -> str:
        if arguments.mode == "refuse-mail":
            return "554 5.7.1 not wanted here"
        if arguments.mode == "busy":
            return "451 4.3.0 try again later"
        assert isinstance(envelope.content, bytes)
        if b"\r\nMessage-ID: <notice." in envelope.content and not arguments.notices:
            return "250 OK"
        if next(accepted) > arguments.quota:
            return "550 5.4.5 Daily user sending limit exceeded."
        record(
            {
                "from": envelope.mail_from,
                "to": envelope.rcpt_tos,
                **decode(envelope.content),
                "tls": session.ssl is not None or arguments.tls == "implicit",
                "user": session.auth_data if session.authenticated else None,
                "helo": session.host_name,
            }
        )
        if arguments.mode == "close-after-mail":
            assert isinstance(server.transport, asyncio.Transport)
            server.transport.abort()
            return "250 OK"
        if arguments.mode == "silent-after-mail":
            await asyncio.sleep(3600)
        return "250 2.0.0 OK: queued as 4F2A1C"

    async def auth_XOAUTH2(self, server: SMTP, args: list[str]) -> AuthResult:
        import base64

        decoded = base64.b64decode(args[1]).decode()
        if decoded == f"user={arguments.user}\x01auth=Bearer {arguments.password}\x01\x01":
            return AuthResult(success=True, auth_data=arguments.user)
        # As Google and Microsoft do: the reason comes as a challenge, which the client answers with an empty line.
        await server.challenge_auth(base64.b64encode(b'{"status":"401"}').decode(), False)
        return AuthResult(success=False, handled=False)


def authenticator(server: SMTP, session: Session, envelope: Envelope, mechanism: str, data: object) -> AuthResult:
    if not isinstance(data, LoginPassword):
        return AuthResult(success=False, handled=False)
    login, password = data.login.decode(), data.password.decode()
    right = login == arguments.user and password == arguments.password
    return AuthResult(success=right, handled=False, auth_data=login if right else None)


class Silent(asyncio.Protocol):
    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        self.transport = transport


async def main() -> None:
    context = None
    if arguments.tls != "none":
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(arguments.certificate, arguments.key)
    options: dict[str, Any] = {"enable_SMTPUTF8": True, "hostname": "mail.test"}
    if arguments.user:
        options.update(authenticator=authenticator, auth_required=True, auth_require_tls=False)
        options.update(auth_exclude_mechanism=arguments.without)
    if arguments.tls == "starttls":
        options.update(tls_context=context, require_starttls=True)

    def factory() -> asyncio.Protocol:
        return Silent() if arguments.mode == "silent" else SMTP(Handler(), **options)

    implicit = context if arguments.tls == "implicit" else None
    server = await asyncio.get_running_loop().create_server(factory, "127.0.0.1", 0, ssl=implicit)
    print(json.dumps({"port": server.sockets[0].getsockname()[1]}), flush=True)
    async with server:
        await server.serve_forever()


def end_with_the_test() -> None:
    import os

    sys.stdin.read()
    os._exit(0)


threading.Thread(target=end_with_the_test, daemon=True).start()
asyncio.run(main())
