"""Roundcube signs in by OpenID Connect, and Dovecot checks its access token by introspection."""

from pathlib import Path

from interop import installers
from interop.browser import Browser
from interop.portal import Portal
from interop.recipe import Recipe
from interop.workspace import Workspace, free_port, require, wait_for_port


def install() -> str:
    roundcube = installers.unpack("roundcube", "roundcube-core", "roundcube-sqlite3", "php8.2-cli", "php8.2-curl")
    dovecot = installers.unpack("dovecot", "dovecot-imapd")
    return f"{roundcube}, Dovecot {dovecot}"


def check(work: Workspace) -> None:
    overlay_packages(work)
    portal, port, imap_port = Portal(work), free_port(), free_port()
    url = f"http://127.0.0.1:{port}"
    recipe = Recipe(portal, "Roundcube and Dovecot", {"https://mail.example.org": url})
    start_dovecot(portal, recipe, imap_port)
    config = work.write(
        "roundcube/config.inc.php",
        f"""<?php
        $config['db_dsnw'] = 'sqlite:///{work.path}/roundcube.db';
        $config['imap_host'] = '127.0.0.1:{imap_port}';
        $config['temp_dir'] = '{work.path}/roundcube';
        $config['log_dir'] = '{work.path}';
        {recipe.block("php")}
        """,
    )
    config.with_name("defaults.inc.php").symlink_to("/etc/roundcube/defaults.inc.php")
    php = ("php8.2", "-d", f"curl.cainfo={portal.cluster.ca_file}", "-S", f"127.0.0.1:{port}")
    root = "/var/lib/roundcube/public_html"
    extensions = ":".join(str(folder) for folder in sorted(Path("/usr/share").glob("php8.2-*/*")))
    env = {"ROUNDCUBE_CONFIG_DIR": str(config.parent), "PHP_INI_SCAN_DIR": extensions}
    work.start("roundcube", *php, "-t", root, env=env)
    wait_for_port(port)

    browser = Browser(portal)
    browser.sign_in(f"{url}/?_task=login&_action=oauth", portal.cluster.add_user("alice")).require("Inbox")
    require("Login: user=<alice@example.org>" in work.log("dovecot"), "Dovecot has not logged alice in")

    portal.cluster.quorate("user", "sign-out", "alice")
    browser.open(f"{url}/?_task=mail&_action=list&_mbox=INBOX&_remote=1").require("AUTHENTICATE XOAUTH2")


def overlay_packages(work: Workspace) -> None:
    """Shows the unpacked packages at their usual paths, in the mount namespace of ops/dev/interop."""
    for top in ("usr", "etc", "var/lib"):
        unpacked = [installers.CACHE / name / top for name in ("roundcube", "dovecot")]
        layers = ":".join([*(str(layer) for layer in unpacked if layer.exists()), f"/{top}"])
        work.run("mount", "-t", "overlay", "-o", f"lowerdir={layers}", "overlay", f"/{top}")
        work.cleanup.callback(work.run, "umount", "--lazy", f"/{top}")


def start_dovecot(portal: Portal, recipe: Recipe, port: int) -> None:
    work = portal.work
    oauth2 = work.write("oauth2.conf", f"{recipe.block('ini')}tls_ca_cert_file = {portal.cluster.ca_file}\n")
    mail = work.path / "mail"
    work.run("install", "-d", "-o", "nobody", mail)
    config = work.write(
        "dovecot.conf",
        f"""
        base_dir = {work.path}/dovecot
        state_dir = {work.path}/dovecot-state
        log_path = /dev/stderr
        default_internal_user = daemon
        default_internal_group = daemon
        default_login_user = nobody
        protocols = imap
        listen = 127.0.0.1
        ssl = no
        mail_location = maildir:~
        auth_mechanisms = xoauth2 oauthbearer
        auth_verbose = yes
        passdb {{
            driver = oauth2
            args = {oauth2}
        }}
        userdb {{
            driver = static
            args = uid=nobody gid=nogroup home={mail}/%n
        }}
        service imap-login {{
            inet_listener imap {{
                port = {port}
            }}
        }}
        """,
    )
    work.start("dovecot", "/usr/sbin/dovecot", "-F", "-c", config)
    wait_for_port(port)
