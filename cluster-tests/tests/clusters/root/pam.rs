//! Linux logins through the PAM module, with Debian's sshd and sudo. They run in mount namespaces with accounts and
//! rules of their own, so this machine's stay as they are.

use std::fs::{self, Permissions};
use std::net::{SocketAddr, TcpStream};
use std::{os::unix::fs::PermissionsExt, path::PathBuf, process::Command, thread};

use anyhow::{Context, Result, ensure};
use cluster_tests::process::{self, Background};
use cluster_tests::users::{self, PASSWORD};
use cluster_tests::{Cluster, Person, cluster::audit_of, limits, otp, ports, wait, with_cluster};
use serde_json::json;

use crate::programs::phones::Phone;

#[test]
fn sshd_and_sudo_ask_for_codes_and_wait_for_phones() {
    with_cluster(3, |cluster| {
        let (mut alice, mut carol) = (Person::new("alice"), Person::new("carol"));
        users::import_all(&cluster.api()?, &[alice.clone(), carol.clone()])?;
        let phone = Phone::of(cluster, "bob", 1)?;
        let linux = Linux::start(cluster)?;

        let code = alice.code();
        ensure!(linux.ssh("alice", &[PASSWORD, &code])? == "alice\n");
        ensure!(linux.sudo("alice", &[PASSWORD, &code]).is_err(), "a code worked twice");
        ensure!(linux.sudo("alice", &[PASSWORD, &alice.code()])? == "root\n");
        ensure!(
            linux.ssh("alice", &["wrong", "000000"]).is_err(),
            "a wrong password worked"
        );
        ensure!(audit_of(&cluster.api()?, "kind=login_rejected")?.len() == 2);

        // The phone answers only after the first node has given up, and has died.
        thread::scope(|scope| {
            let login = scope.spawn(|| linux.ssh("bob", &[PASSWORD, ""]));
            wait::until("the first node to give up", limits::READY, || {
                let silent = cluster.nodes[0].metric("quorate_http_logins_total{result=\"no_verdict\"}");
                (login.is_finished() || silent.ok()? > 0.0).then_some(())
            })?;
            cluster.nodes[0].kill()?;
            let prompts = fs::read_to_string(linux.folder.join("prompts"))?;
            let (_, number) = prompts.split_once("phone with ").context("no number was shown")?;
            cluster.converged()?;
            phone.ask(cluster, 2, &["approve", &number[..2]])?;
            ensure!(login.join().expect("ssh's thread")? == "bob\n");
            Ok(())
        })?;

        let typed = format!("{PASSWORD}{}", carol.code());
        linux.chmod("quorate.token", 0o644)?;
        ensure!(
            linux.sudo("carol", &[&typed]).is_err(),
            "a token that all can read was used"
        );
        linux.chmod("quorate.token", 0o600)?;
        ensure!(linux.sudo("carol", &[&typed])? == "root\n");

        cluster.nodes[1].kill()?;
        cluster.nodes[2].kill()?;
        let refused = linux.sudo("carol", &[PASSWORD, &carol.code()]);
        ensure!(refused.is_err(), "somebody got in without a cluster");
        Ok(())
    });
}

#[test]
fn sshd_keeps_roots_key_and_locks_out_no_one_whom_it_refuses() {
    with_cluster(1, |cluster| {
        let mut dave = Person::new("dave");
        users::import_all(&cluster.api()?, &[Person::new("alice"), dave.clone()])?;
        let linux = Linux::start(cluster)?;
        ensure!(linux.ssh_with_key("root")? == "root\n");
        ensure!(linux.ssh_with_key("alice").is_err(), "a key alone was enough");

        let questions = |user: &str, answers: &[&str]| {
            linux.write("prompts", "", 0o600)?;
            ensure!(linux.ssh(user, answers).is_err(), "{user} logged in");
            anyhow::Ok(fs::read_to_string(linux.folder.join("prompts"))?.replace(user, ""))
        };
        // Dave has no account on this machine.
        ensure!(questions("dave", &[PASSWORD, &dave.code()])? == questions("alice", &["wrong", "000000"])?);
        let rejected = audit_of(&cluster.api()?, "kind=login_rejected")?;
        let has = |name: &str| rejected.iter().any(|record| record["user"] == name);
        ensure!(has("dave (refused by sshd)") && !has("dave"), "{rejected:?}");

        // Someone has the name that the module sends with sshd's filler, and the filler as a password.
        let mut namesake = Person::new("alice (refused by sshd)");
        let hash = json!({"scheme": "sha1", "hash": "8d883f1577ca8c334b7c6d75ccb71209d71ced13"});
        let token = json!({"secret_base32": otp::seed_to_base32(&namesake.seed)});
        let rows = [
            json!({"user": {"name": namesake.name, "foreign_hash": hash}}),
            json!({"token": {"owner": namesake.name, "token": token}}),
        ];
        users::import_rows(&cluster.api()?, rows.into_iter())?;
        let borrowed = linux.sudo("alice", &["\x08", &namesake.code()]);
        let accepted = audit_of(&cluster.api()?, "kind=login_accepted")?;
        ensure!(accepted.len() == 1 && borrowed.is_err(), "{accepted:?}: {borrowed:?}");

        let settings = process::succeed(linux.command("/usr/sbin/sshd -T -f sshd_config -h host-key"))?;
        let grace = settings.lines().find_map(|line| line.strip_prefix("logingracetime "));
        let grace_s: u32 = grace.context("no LoginGraceTime")?.parse()?;
        ensure!(grace_s > 120, "sshd ends a login before the default of wait= is over");
        Ok(())
    });
}

/// Shows the files of its folder in their usual places, and runs a command there.
const ENTER: &str = r#"set -e
    mount -t tmpfs -o mode=755 none /run && mkdir /run/sshd
    mount --bind . /etc/security
    for name in pam.d passwd sudoers; do mount --bind $name /etc/$name; done
    exec "$@""#;

/// Notes ssh's prompt, and types the next answer.
const ASKPASS: &str = "#!/bin/sh\necho \"$1\" >> prompts; head -n 1 answers; sed -i 1d answers\n";

/// A machine that is set up by the guide.
pub struct Linux {
    folder: PathBuf,
    address: SocketAddr,
    sshd: Option<Background>,
}

impl Linux {
    pub fn start(cluster: &Cluster) -> Result<Linux> {
        let mut linux = Linux {
            folder: cluster.folder().join("linux"),
            address: ports::free(),
            sshd: None,
        };
        fs::create_dir_all(linux.folder.join("pam.d"))?;
        linux.follow_the_guide(cluster)?;
        let users = (61_000..).zip(["alice", "bob", "carol"]);
        let users = users.map(|(uid, name)| format!("{name}:*:{uid}:65534::/:/bin/sh\n"));
        let passwd = users.fold(fs::read_to_string("/etc/passwd")?, |all, user| all + &user);
        linux.write("passwd", &passwd, 0o644)?;
        let sudoers = "Defaults !fqdn, !lecture, !mailerpath, passwd_tries=1\nALL ALL=(root) /usr/bin/id\n";
        linux.write("sudoers", sudoers, 0o440)?;
        linux.write("askpass", ASKPASS, 0o700)?;
        process::succeed(linux.command("ssh-keygen -q -t ed25519 -N '' -f host-key"))?;
        process::succeed(linux.command("ssh-keygen -q -t ed25519 -N '' -f user-key"))?;
        let sshd = format!(
            "exec /usr/sbin/sshd -D -e -f /etc/security/sshd_config -h /etc/security/host-key -o ListenAddress={} \
             -o AuthorizedKeysFile=/etc/security/user-key.pub -o StrictModes=no",
            linux.address
        );
        linux.sshd = Some(Background::start(&mut linux.command(&sshd))?);
        wait::until("sshd", limits::READY, || TcpStream::connect(linux.address).ok())?;
        Ok(linux)
    }

    fn follow_the_guide(&self, cluster: &Cluster) -> Result<()> {
        let guide = include_str!("../../../../docs/guide/connect/linux.md");
        let block = |language| {
            let mut blocks = guide.split("```");
            blocks
                .find_map(|block| block.strip_prefix(language))
                .context("a block is missing")
        };
        let (program, node) = (process::quorate()?, &cluster.nodes[0]);
        let commands = block("sh\n")?.replace("/var/lib/quorate", &node.data_dir().to_string_lossy());
        let mut shell = Command::new("bash");
        shell.current_dir(&self.folder).arg("-ec");
        shell.arg(format!(
            "quorate() {{ {program:?} --config {:?} \"$@\"; }}\n{commands}",
            node.config_file()
        ));
        process::succeed(shell)?;

        let module = program.with_file_name("libpam_quorate.so");
        ensure!(module.exists(), "build the module first: cargo build -p quorate-pam");
        let mut rules = block("pam\n")?.replace("pam_quorate.so", &module.to_string_lossy());
        for (number, node) in (1..).zip(&cluster.nodes) {
            rules = rules.replace(&format!("mfa-{number}.example.org"), &node.https.to_string());
        }
        rules += "account required pam_permit.so\nsession required pam_permit.so\n";
        self.write("pam.d/other", &rules, 0o644)?;
        self.write("sshd_config", block("sshconfig\n")?, 0o644)
    }

    /// Who the user is after the login.
    fn ssh(&self, user: &str, answers: &[&str]) -> Result<String> {
        let ssh = format!(
            "SSH_ASKPASS=./askpass SSH_ASKPASS_REQUIRE=force ssh -F none -o StrictHostKeyChecking=accept-new \
             -o UserKnownHostsFile=known -o NumberOfPasswordPrompts=1 ssh://{user}@{} id -un",
            self.address
        );
        self.answering(&ssh, answers)
    }

    /// Every account accepts this key.
    fn ssh_with_key(&self, user: &str) -> Result<String> {
        process::succeed(self.command(&format!(
            "ssh -F none -o StrictHostKeyChecking=accept-new -o UserKnownHostsFile=known -o BatchMode=yes \
             -o IdentitiesOnly=yes -i user-key ssh://{user}@{} id -un",
            self.address
        )))
    }

    pub fn sudo(&self, user: &str, answers: &[&str]) -> Result<String> {
        let sudo = format!("setpriv --reuid {user} sudo --stdin /usr/bin/id -un < answers");
        self.answering(&sudo, answers)
    }

    fn answering(&self, line: &str, answers: &[&str]) -> Result<String> {
        self.write("answers", &(answers.join("\n") + "\n"), 0o600)?;
        process::succeed(self.command(line))
    }

    fn command(&self, line: &str) -> Command {
        let mut command = Command::new("unshare");
        command.args(["--mount", "sh", "-c", ENTER, "sh", "sh", "-c", line]);
        command.current_dir(&self.folder);
        command
    }

    fn write(&self, name: &str, text: &str, mode: u32) -> Result<()> {
        fs::write(self.folder.join(name), text)?;
        self.chmod(name, mode)
    }

    fn chmod(&self, name: &str, mode: u32) -> Result<()> {
        let file = self.folder.join(name);
        Ok(fs::set_permissions(file, Permissions::from_mode(mode))?)
    }
}
