# Traefik's static configuration: /etc/traefik/traefik.yml. See docs/guide/connect/proxies.

global:
  checkNewVersion: false
  sendAnonymousUsage: false

entryPoints:
  websecure:
    address: ":443"
    # Traefik removes "//" and ".." from every path. If the application needs them, enable the next line, but only
    # if every router of its host has the login middleware: "/public/../secret" would then match "/public".
    # http: { sanitizePath: false }
  # forwardAuth takes one address. This one stands for all nodes.
  quorate:
    address: "127.0.0.1:9091"
    forwardedHeaders:
      trustedIPs: ["127.0.0.1"]

providers:
  file:
    filename: /etc/traefik/traefik-wiki.yml
