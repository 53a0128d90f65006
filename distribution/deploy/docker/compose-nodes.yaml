# Three nodes with TLS and access control on one machine. In the unpacked distribution:
#   docker compose -f deploy/docker/compose-nodes.yaml up --build --wait
# docs/operating/trying.md says how to connect.
name: apogeemq-nodes

x-container: &container
  image: ${COMPOSE_PROJECT_NAME:-apogeemq-nodes}
  # No image is published, so one of this name in a registry is not ours.
  pull_policy: never
  init: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

x-node: &node
  <<: *container
  depends_on:
    init: {condition: service_completed_successfully}
  environment:
    APOGEE_CONTEXT: /etc/apogeemq/cluster/admin
    # Clients on the host ask here, and are sent to each node's externalAddress.
    APOGEE_EXTERNAL_LISTEN_PORT: "9877"
  healthcheck:
    # Bash, because an image of a JRE need not have curl.
    test:
      - CMD
      - bash
      - -c
      - exec 3<>/dev/tcp/127.0.0.1/5557 && printf 'GET /readyz HTTP/1.0\r\nHost:127.0.0.1\r\n\r\n' >&3 && head -n 1 <&3 | grep -q ' 200 '
    interval: 5s
    timeout: 3s
    start_period: 3m
  restart: unless-stopped
  stop_grace_period: 2m
  mem_limit: ${MQ_MEMORY:-2g}

services:
  # Writes the nodes' folders at the first start.
  init:
    <<: *container
    build:
      context: ../..
      dockerfile: deploy/docker/Dockerfile
    command:
      - sh
      - -c
      - >-
        test -e /etc/apogeemq/cluster/admin ||
        mqadmin initCluster --nodes mq1,mq2,mq3 --sharedName mq,localhost,127.0.0.1
        --dir /etc/apogeemq/cluster --stateDir /var/lib/apogeemq
    volumes:
      - cluster:/etc/apogeemq/cluster

  mq1:
    <<: *node
    hostname: mq1
    command: [mqnode, /etc/apogeemq/cluster/mq1, "externalAddress=127.0.0.1:20911"]
    volumes:
      - cluster:/etc/apogeemq/cluster
      - mq1:/var/lib/apogeemq
    networks:
      default: {ipv4_address: "${MQ_NETWORK:-172.29.87}.11", aliases: [mq]}
    ports:
      - 127.0.0.1:20876:9877
      - 127.0.0.1:20911:10911
      - 127.0.0.1:20921:10921
      - 127.0.0.1:20931:10931
      - 127.0.0.1:20081:8081
      - 127.0.0.1:20280:8280

  mq2:
    <<: *node
    hostname: mq2
    command: [mqnode, /etc/apogeemq/cluster/mq2, "externalAddress=127.0.0.1:21911"]
    volumes:
      - cluster:/etc/apogeemq/cluster
      - mq2:/var/lib/apogeemq
    networks:
      default: {ipv4_address: "${MQ_NETWORK:-172.29.87}.12", aliases: [mq]}
    ports:
      - 127.0.0.1:21876:9877
      - 127.0.0.1:21911:10911
      - 127.0.0.1:21921:10921
      - 127.0.0.1:21931:10931
      - 127.0.0.1:21081:8081
      - 127.0.0.1:21280:8280

  mq3:
    <<: *node
    hostname: mq3
    command: [mqnode, /etc/apogeemq/cluster/mq3, "externalAddress=127.0.0.1:22911"]
    volumes:
      - cluster:/etc/apogeemq/cluster
      - mq3:/var/lib/apogeemq
    networks:
      default: {ipv4_address: "${MQ_NETWORK:-172.29.87}.13", aliases: [mq]}
    ports:
      - 127.0.0.1:22876:9877
      - 127.0.0.1:22911:10911
      - 127.0.0.1:22921:10921
      - 127.0.0.1:22931:10931
      - 127.0.0.1:22081:8081
      - 127.0.0.1:22280:8280

networks:
  # Clients remember a name's address for a while, so no other container may get that of a node.
  default:
    ipam:
      config:
        - subnet: ${MQ_NETWORK:-172.29.87}.0/24
          ip_range: ${MQ_NETWORK:-172.29.87}.128/25
          gateway: ${MQ_NETWORK:-172.29.87}.1

volumes:
  cluster:
  mq1:
  mq2:
  mq3:
