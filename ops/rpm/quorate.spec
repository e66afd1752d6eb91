Name: quorate
Summary: Multi-factor authentication server that stays up
%include %{_sourcedir}/common.inc
Requires: ca-certificates, findutils, tzdata
Requires(post): coreutils, shadow-utils, systemd
Requires(preun): systemd
Recommends: chrony

%description
Quorate checks passwords and second factors for VPN gateways, firewalls and
applications, over RADIUS and HTTPS. Its nodes replicate everything among
themselves and need no database.

%install
cp -a "%{staged}/etc" "%{staged}/usr" %{buildroot}
cp -a "%{staged}/lib/systemd" %{buildroot}/usr/lib
mv %{buildroot}/usr/share/zsh/vendor-completions %{buildroot}/usr/share/zsh/site-functions

%files
%config(noreplace) /etc/needrestart/conf.d/quorate.conf
/usr/bin/quorate
/usr/lib/sysctl.d/*
/usr/lib/systemd/system/*
/usr/libexec/quorate
/usr/share/bash-completion/completions/*
/usr/share/fish/vendor_completions.d/*
/usr/share/zsh/site-functions/*
/usr/share/quorate
%dir /usr/share/doc/quorate
%doc /usr/share/doc/quorate/changelog.gz
%doc /usr/share/doc/quorate/examples
%license /usr/share/doc/quorate/copyright
%doc /usr/share/man/man?/*

%pre
%refuse_downgrade

%post
set -e
echo %{version} > %{version_file}
getent group quorate > /dev/null || groupadd --system quorate
getent passwd quorate > /dev/null ||
    useradd --system --gid quorate --home-dir /var/lib/quorate --shell /usr/sbin/nologin quorate
if [ "$1" = 1 ]; then
    # An operator may have masked it.
    systemctl enable --quiet quorate || true
    /usr/libexec/quorate/after-install first
else
    /usr/libexec/quorate/after-install again
fi

%preun
# The configuration, the key and the data are not files of the package, so they stay.
if [ "$1" = 0 ]; then
    [ ! -d /run/systemd/system ] || systemctl stop quorate quorate-unseal || exit
    systemctl disable --quiet quorate quorate-unseal
fi

%postun
if [ "$1" = 0 ] && [ -d /run/systemd/system ]; then
    systemctl daemon-reload
fi
