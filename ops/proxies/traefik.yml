# Traefik's static configuration: /etc/traefik/traefik.yml. See docs/guide/proxies.

global:
  checkNewVersion: false
  sendAnonymousUsage: false

entryPoints:
  websecure:
    address: ":443"
  # forwardAuth takes one address. This one stands for all nodes.
  quorate:
    address: "127.0.0.1:9091"
    forwardedHeaders:
      trustedIPs: ["127.0.0.1"]

providers:
  file:
    filename: /etc/traefik/traefik-wiki.yml
