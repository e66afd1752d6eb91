# Scrapes one cluster of Quorate: see docs/guide/operate/monitoring.md. Files are relative to this one.
global:
  evaluation_interval: 5s

rule_files:
  - rules.yml

scrape_configs:
  # One job for each cluster. Its name must start with "quorate".
  - job_name: quorate
    scrape_interval: 5s
    scheme: https
    tls_config:
      ca_file: quorate-ca.pem
    authorization:
      credentials_file: quorate.token
    static_configs:
      # Every node and witness, never a balancer. Use the host in each node's cluster.advertise, because
      # that is the name or address in its certificate.
      - targets: [mfa-1.example.org:443, mfa-2.example.org:443, mfa-3.example.org:443]
