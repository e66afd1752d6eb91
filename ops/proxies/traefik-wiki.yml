# Traefik in front of the application "wiki": /etc/traefik/traefik-wiki.yml. See docs/guide/connect/proxies.

http:
  routers:
    wiki:
      entryPoints: [websecure]
      rule: Host(`wiki.example.org`)
      tls: {}
      middlewares: [wiki-login]
      service: wiki
    quorate:
      entryPoints: [quorate]
      rule: PathPrefix(`/login/`)
      middlewares: [quorate-host, quorate-retry]
      service: quorate

  middlewares:
    wiki-login:
      forwardAuth:
        address: http://127.0.0.1:9091/login/wiki/forward
        trustForwardHeader: false
        # These replace what the visitor sent.
        authResponseHeaders: [Remote-User, Remote-Name, Remote-Groups, Remote-Email]
    quorate-host:
      headers:
        customRequestHeaders:
          Host: login.example.org
    quorate-retry:
      retry:
        attempts: 3
        # A node may have begun to answer 503 since its last check.
        status: ["503"]

  services:
    wiki:
      loadBalancer:
        servers:
          - url: http://127.0.0.1:8080
    # If all checks fail, try the nodes anyway: they may only be busy, or drained.
    quorate:
      failover:
        service: quorate-ready
        fallback: quorate-any
    quorate-ready:
      loadBalancer:
        serversTransport: quorate
        healthCheck:
          path: /readyz
          interval: 5s
          timeout: 4s
        servers: &nodes
          - url: https://192.0.2.1:443
          - url: https://192.0.2.2:443
          - url: https://192.0.2.3:443
    quorate-any:
      loadBalancer:
        serversTransport: quorate
        servers: *nodes

  serversTransports:
    quorate:
      serverName: login.example.org
      rootCAs: [/etc/traefik/quorate-ca.pem]
      forwardingTimeouts:
        dialTimeout: 3s
        # Nodes close an idle connection after 75 seconds.
        idleConnTimeout: 60s

tls:
  certificates:
    - certFile: /etc/traefik/wiki.pem
      keyFile: /etc/traefik/wiki.pem.key
