# A NameServer and a broker for development. In the unpacked distribution:
#   docker compose -f deploy/docker/compose.yaml up --build --wait
name: apogeemq

services:
  apogeemq:
    build:
      context: ../..
      dockerfile: deploy/docker/Dockerfile
    command:
      - mqstandalone
      - --consoleBind=0.0.0.0
      - --consoleHosts=localhost,127.0.0.1
      - --externalPort=9877
      - --apply=/etc/apogeemq/apply.yaml
      # The default, the host name, changes with each container.
      - brokerName=broker-a
      # Clients on the host ask at 127.0.0.1:9876, and are sent here.
      - brokerIP1=${MQ_HOST:-127.0.0.1}
      # Clients in other containers of this network ask at apogeemq:9877, and are sent here.
      - externalAddress=apogeemq:10911
    environment:
      NAMESRV_ADDR: 127.0.0.1:9876
    # Access control is off, so the ports are published on loopback only.
    ports:
      - 127.0.0.1:9876:9876
      - 127.0.0.1:10909:10909
      - 127.0.0.1:10911:10911
      - 127.0.0.1:8081:8081
      - 127.0.0.1:5557:5557
      - 127.0.0.1:8280:8280
    volumes:
      - state:/var/lib/apogeemq
      # Topics, groups and users. MQ_APPLY takes the absolute path of another file.
      - type: bind
        source: ${MQ_APPLY:-./apply.yaml}
        target: /etc/apogeemq/apply.yaml
        read_only: true
    healthcheck:
      # Bash, because an image of a JRE need not have curl.
      test:
        - CMD
        - bash
        - -c
        - exec 3<>/dev/tcp/127.0.0.1/5557 && printf 'GET /readyz HTTP/1.0\r\nHost:127.0.0.1\r\n\r\n' >&3 && head -n 1 <&3 | grep -q ' 200 '
      interval: 5s
      timeout: 3s
      start_period: 60s
    init: true
    restart: unless-stopped
    stop_grace_period: 2m
    mem_limit: 1g
    cap_drop:
      - ALL
    security_opt:
      - no-new-privileges:true

volumes:
  state:
