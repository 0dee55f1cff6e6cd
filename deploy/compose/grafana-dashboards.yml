apiVersion: 1
providers:
  - name: quoin
    type: file
    options:
      path: /etc/grafana/dashboards
