# Three Quorate nodes on one host. See docs/guide/install/containers.md.
x-node: &node
  image: localhost/quorate:0.6.0
  restart: unless-stopped
  # A node finishes its logins and transfers leadership before it stops.
  stop_grace_period: 90s
  read_only: true
  cap_drop: [ALL]
  security_opt: [no-new-privileges]
  sysctls: [net.ipv4.ip_unprivileged_port_start=443]
  environment:
    QUORATE_CONFIG: /etc/quorate.toml

services:
  quorate-1:
    <<: *node
    hostname: quorate-1
    ports: ["8443:443", "1812:1812/udp", "2083:2083"]
    volumes:
      - ./nodes/quorate-1.toml:/etc/quorate.toml:ro
      - key-1:/etc/quorate
      - data-1:/var/lib/quorate
      - backups-1:/var/backups/quorate
      - socket-1:/run/quorate
  quorate-2:
    <<: *node
    hostname: quorate-2
    ports: ["8444:443", "1822:1812/udp", "2084:2083"]
    volumes:
      - ./nodes/quorate-2.toml:/etc/quorate.toml:ro
      - key-2:/etc/quorate
      - data-2:/var/lib/quorate
      - backups-2:/var/backups/quorate
      - socket-2:/run/quorate
  quorate-3:
    <<: *node
    hostname: quorate-3
    ports: ["8445:443", "1832:1812/udp", "2085:2083"]
    volumes:
      - ./nodes/quorate-3.toml:/etc/quorate.toml:ro
      - key-3:/etc/quorate
      - data-3:/var/lib/quorate
      - backups-3:/var/backups/quorate
      - socket-3:/run/quorate

volumes:
  key-1:
  data-1:
  backups-1:
  socket-1:
  key-2:
  data-2:
  backups-2:
  socket-2:
  key-3:
  data-3:
  backups-3:
  socket-3:
