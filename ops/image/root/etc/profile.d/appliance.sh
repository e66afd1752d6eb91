# shellcheck shell=sh
if [ "$(id -un)" = admin ] && [ -t 0 ]; then
    if [ -e /etc/systemd/network/10-quorate.network ]; then config show; else config; fi
    echo "Commands: config, upgrade, sudo quorate status. Each has --help."
fi
