global:
  scrape_interval: 15s
  evaluation_interval: 15s
rule_files:
  - quoin-alerts.yml
scrape_configs:
  - job_name: quoin
    static_configs:
      - targets: ["n1:7403", "n2:7403", "n3:7403"]
