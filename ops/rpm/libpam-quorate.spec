Name: libpam-quorate
Summary: PAM module for multi-factor authentication with Quorate
%include %{_sourcedir}/common.inc
Requires: pam

%description
Lets sshd, sudo and other programs ask a Quorate cluster. Installing it changes
no login: add pam_quorate.so to the services in /etc/pam.d that should use it.

%install
# rpm looks only at executable files for the libraries that they need.
install -D -m 755 -t %{buildroot}/usr/lib64/security "%{staged}"/usr/lib/*/security/pam_quorate.so
cp -a "%{staged}/usr/share" %{buildroot}/usr

%files
/usr/lib64/security/pam_quorate.so
%dir /usr/share/doc/libpam-quorate
%doc /usr/share/doc/libpam-quorate/changelog.gz
%license /usr/share/doc/libpam-quorate/copyright

%pre
%refuse_downgrade

%post
echo %{version} > %{version_file}

%postun
[ "$1" != 0 ] || rm -f %{version_file}
