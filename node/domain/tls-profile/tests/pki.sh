#!/bin/sh
# Fills the current folder with certificates and revocation lists from OpenSSL, as a site's own CA would issue them.
set -eu

cat >ca.cnf <<'END'
[req]
distinguished_name = req
[ca]
default_ca = ca
database = index
crlnumber = number
default_md = sha256
default_crl_days = 7
END
: >index
echo 01 >number

# issue NAME ISSUER SUBJECT [OPTION...]
issue() {
    name=$1 issuer=$2 subject=$3
    shift 3
    [ -e "$name.key" ] || openssl ecparam -name prime256v1 -genkey -out "$name.key"
    [ "$name" = "$issuer" ] || set -- -CA "$issuer.crt" -CAkey "$issuer.key" "$@"
    openssl req -config ca.cnf -x509 -days 365 -key "$name.key" -subj "$subject" -out "$name.crt" "$@"
}

# as ISSUER OPTION...
as() {
    issuer=$1
    shift
    openssl ca -config ca.cnf -cert "$issuer.crt" -keyfile "$issuer.key" "$@"
}

at() { date -u -d "$1" +%Y%m%d%H%M%SZ; }

ca=basicConstraints=critical,CA:true
host=subjectAltName=DNS:Radius.example.org,IP:192.0.2.1
usage=extendedKeyUsage=serverAuth,clientAuth
upn='otherName:1.3.6.1.4.1.311.20.2.3;UTF8'
openssl genrsa -out server.key 2048
cp server.key sha1.key
issue root root /CN=Root -addext $ca
issue users root /CN=Users -addext $ca
issue impostor impostor /CN=Users -addext $ca
issue server users /CN=radius -addext $host -addext $usage
issue short users /CN=short -addext $host -addext $usage -days 10
issue sha1 sha1 /CN=sha1 -addext $host -addext $usage -sha1
issue nameless users /CN=switch-7 -addext $usage
issue useless users /CN=useless -addext $host
issue alice users '/O=Example/CN=Alice Müller' -utf8 -addext "subjectAltName=$upn:alice@corp.test,email:am@example.org"
issue twins users /CN=a/CN=b -addext "subjectAltName=$upn:a@corp.test,$upn:b@corp.test,email:a@a.test,email:b@a.test"

as users -gencrl -out earlier.crl
as root -gencrl -out root.crl
as impostor -gencrl -out impostor.crl
as users -revoke twins.crt
as users -gencrl -out users.crl
as users -gencrl -out overdue.crl -crl_lastupdate "$(at '7 days ago')" -crl_nextupdate "$(at '2 hours')"
as users -gencrl -out expired.crl -crl_lastupdate "$(at '7 days ago')" -crl_nextupdate "$(at '1 hour ago')"
as root -revoke users.crt
as root -gencrl -out root-revokes-users.crl
sed -i /crlnumber/d ca.cnf
as users -gencrl -out version-1.crl

openssl x509 -in users.crt -outform der -out users.crt.der
openssl crl -in users.crl -outform der -out users.crl.der
openssl ec -in short.key -outform der -out short.key.der
openssl pkcs12 -export -in server.crt -inkey server.key -passout pass:secret -out server.pfx
