# Three nodes with Prometheus and Grafana, for trying Quoin on one machine; see docs/guides/deploy.md.
# Authentication and TLS are off, so ports are published on the loopback interface only.
name: quoin

x-node: &node
  build:
    context: ../tools/kv-dist
    # Relative to the context.
    dockerfile: ../../deploy/Dockerfile
  command: [server, --config, /etc/quoin/quoin.conf]
  restart: unless-stopped
  # Must be longer than the node's shutdown timeout, quoin.shutdown.patience.
  stop_grace_period: 60s
  read_only: true
  # Native libraries are unpacked to /tmp and loaded from there, so it must allow execution.
  tmpfs: ["/tmp:exec,mode=1777"]
  cap_drop: [ALL]
  healthcheck:
    test:
      - CMD
      - bash
      - -c
      - exec 3<>/dev/tcp/127.0.0.1/7403 && printf 'GET /readyz HTTP/1.0\r\n\r\n' >&3 && head -n 1 <&3 | grep -q ' 200 '
    interval: 5s
    timeout: 5s
    start_period: 2m

x-environment: &environment
  KV_JAVA_OPTS: -Xmx512m -Dsun.net.inetaddr.ttl=5
  # Any node may run the backups, so all nodes share this volume.
  QUOIN_BACKUP_TO: /backups/quoin

# Nodes advertise their client ports, so these must be the same inside and outside the container.
services:
  n1:
    <<: *node
    environment:
      <<: *environment
      QUOIN_NODE_NAME: n1
      QUOIN_LISTENERS_MAIN_ENDPOINT: 0.0.0.0:7400
      QUOIN_LISTENERS_GRPC_ENDPOINT: 0.0.0.0:7401
    ports: ["127.0.0.1:7400:7400", "127.0.0.1:7401:7401", "127.0.0.1:7403:7403"]
    volumes:
      - ./compose/quoin.conf:/etc/quoin/quoin.conf:ro
      - n1:/data
      - backups:/backups

  n2:
    <<: *node
    environment:
      <<: *environment
      QUOIN_NODE_NAME: n2
      QUOIN_LISTENERS_MAIN_ENDPOINT: 0.0.0.0:7410
      QUOIN_LISTENERS_GRPC_ENDPOINT: 0.0.0.0:7411
    ports: ["127.0.0.1:7410:7410", "127.0.0.1:7411:7411", "127.0.0.1:7413:7403"]
    volumes:
      - ./compose/quoin.conf:/etc/quoin/quoin.conf:ro
      - n2:/data
      - backups:/backups

  n3:
    <<: *node
    environment:
      <<: *environment
      QUOIN_NODE_NAME: n3
      QUOIN_LISTENERS_MAIN_ENDPOINT: 0.0.0.0:7420
      QUOIN_LISTENERS_GRPC_ENDPOINT: 0.0.0.0:7421
    ports: ["127.0.0.1:7420:7420", "127.0.0.1:7421:7421", "127.0.0.1:7423:7403"]
    volumes:
      - ./compose/quoin.conf:/etc/quoin/quoin.conf:ro
      - n3:/data
      - backups:/backups

  prometheus:
    image: prom/prometheus:v3.5.0
    restart: unless-stopped
    ports: ["127.0.0.1:9090:9090"]
    volumes:
      - ./compose/prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ./prometheus/quoin-alerts.yml:/etc/prometheus/quoin-alerts.yml:ro
      - prometheus:/prometheus

  grafana:
    image: grafana/grafana:12.1.0
    restart: unless-stopped
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /etc/grafana/dashboards/quoin.json
    ports: ["127.0.0.1:3000:3000"]
    volumes:
      - ./compose/grafana-datasource.yml:/etc/grafana/provisioning/datasources/quoin.yml:ro
      - ./compose/grafana-dashboards.yml:/etc/grafana/provisioning/dashboards/quoin.yml:ro
      - ./grafana/quoin.json:/etc/grafana/dashboards/quoin.json:ro

volumes:
  n1:
  n2:
  n3:
  backups:
  prometheus:
