# Scrapes a Cairn cluster. The addresses are those of `cairn playground`; replace them with your own.
# The alert rules need job names that begin with "cairn".
global:
  scrape_interval: 15s
rule_files: [alerts.yml]
scrape_configs:
  - job_name: cairn-pd
    static_configs:
      - targets: ["127.0.0.1:2379"] # client ports
  - job_name: cairn-store
    static_configs:
      - targets: ["127.0.0.1:20180", "127.0.0.1:20181", "127.0.0.1:20182"] # status ports
