# Three nodes on one host, for development. See docs/tutorial/installation.md#container-images.
name: muster

x-node: &node
  image: &image ${MUSTER_IMAGE:-muster:0.10.0}
  depends_on:
    setup: {condition: service_completed_successfully}
  # A node that has had TLS never falls back to plain text: without its credentials, it does not start.
  entrypoint:
    - bash
    - -ec
    - |
      if [ -e /setup/nodes.properties ] || [ -e /data/uses-tls ]; then
        : >/data/uses-tls
        export MUSTER_CREDENTIALS_DIR=/setup/$$MUSTER_NODE_NAME QUARKUS_HTTP_SSL_PORT=8080 MUSTER_BACKUP_DIR=/backups
        [ -z "$$MUSTER_SECRETS_KEYS" ] || export MUSTER_SECRETS_KEY_FILE=
      else
        export MUSTER_INSECURE_PLAIN_HTTP=true MUSTER_INSECURE_PLAIN_MEMBERS=true MUSTER_ACCESS_PRINT_FIRST_TOKEN=true
      fi
      exec muster "$$@"
    - muster
  # Each node's heap may grow to 75% of the memory that it sees.
  mem_limit: 1g
  # A node that was removed from the cluster exits with 0, and must stay down.
  restart: on-failure
  # Covers sending the clients away and transferring leadership.
  stop_grace_period: 30s
  healthcheck:
    # Uses only Bash, because the native image has no curl.
    test:
      - CMD
      - bash
      - -c
      - >-
        exec 3<>/dev/tcp/127.0.0.1/8079 &&
        printf 'GET /q/health/ready HTTP/1.0\r\n\r\n' >&3 &&
        read -r _ status _ <&3 && [ "$$status" = 200 ]
    interval: 5s
    timeout: 3s
    start_period: 2m

x-settings: &settings
  MUSTER_CLUSTER_MEMBERS: n1@n1:7800,n2@n2:7800,n3@n3:7800
  QUARKUS_HTTP_HOST: 0.0.0.0
  MUSTER_READINESS_PORT: "8079"
  # Taken from your environment, where it replaces the generated master key.
  MUSTER_SECRETS_KEYS:

# Nacos clients use the second port, which must be 1000 above the first.
services:
  # Writes the certificates, the master key and the first token. Later runs only renew certificates that expire soon.
  # Nodes that have run without TLS stay that way, until you set ADOPT_TLS=true.
  setup:
    image: *image
    environment:
      ADOPT_TLS:
    entrypoint:
      - bash
      - -ec
      - |
        if [ ! -e /data/nodes.properties ] && [ "$$ADOPT_TLS" != true ]; then
          for data in /nodes/*/raft; do [ ! -e "$$data" ] || exit 0; done
        fi
        muster setup /data n1@n1 n2@n2 n3@n3 --https-name localhost,127.0.0.1 --days 3600 >/dev/null
    volumes: ["setup:/data", "n1:/nodes/n1:ro", "n2:/nodes/n2:ro", "n3:/nodes/n3:ro"]
  n1:
    <<: *node
    environment:
      <<: *settings
      MUSTER_NODE_NAME: n1
    ports: ["127.0.0.1:8081:8080", "127.0.0.1:9081:9080"]
    volumes: ["n1:/data", "setup:/setup:ro", "backups:/backups"]
  n2:
    <<: *node
    environment:
      <<: *settings
      MUSTER_NODE_NAME: n2
    ports: ["127.0.0.1:8082:8080", "127.0.0.1:9082:9080"]
    volumes: ["n2:/data", "setup:/setup:ro", "backups:/backups"]
  n3:
    <<: *node
    environment:
      <<: *settings
      MUSTER_NODE_NAME: n3
    ports: ["127.0.0.1:8083:8080", "127.0.0.1:9083:9080"]
    volumes: ["n3:/data", "setup:/setup:ro", "backups:/backups"]

volumes:
  n1:
  n2:
  n3:
  setup:
  backups:
