# Build it in the unpacked distribution:
#   docker build -t apogeemq -f deploy/docker/Dockerfile .
# The plain tag 17-jre moves on to each new Ubuntu, whose tools may behave differently.
ARG BASE=eclipse-temurin:17-jre-noble
FROM ${BASE}

LABEL org.opencontainers.image.title="ApogeeMQ" \
      org.opencontainers.image.licenses="Apache-2.0"

# Group 0 may write too, for platforms that choose the user id themselves.
RUN mkdir -p -m 0770 /var/lib/apogeemq /etc/apogeemq/cluster \
    && chown 10001:0 /var/lib/apogeemq /etc/apogeemq/cluster

COPY LICENSE THIRD-PARTY.txt sbom.cdx.json /opt/apogeemq/
COPY lib /opt/apogeemq/lib
COPY bin /opt/apogeemq/bin
COPY conf /opt/apogeemq/conf

# Compose files for RocketMQ's image run 'sh mqbroker', which looks in the working folder only.
RUN ln -s /opt/apogeemq/bin/mq* /var/lib/apogeemq

ENV PATH=/opt/apogeemq/bin:${PATH}
ENV APOGEE_STATE_DIR=/var/lib/apogeemq
# It tells mqnode that nobody has chosen that folder, so that node.conf decides.
ENV APOGEE_STATE_DIR_OF_IMAGE=/var/lib/apogeemq
ENV APOGEE_LOG_TO=stdout
ENV APOGEE_METRICS_PROM_EXPORTER_HOST=0.0.0.0
# The clients of mqstandalone are outside its container.
ENV APOGEE_SERVE_PRIVATE_NETWORKS=true

USER 10001:10001
WORKDIR /var/lib/apogeemq
VOLUME /var/lib/apogeemq

# NameServer, controller; broker (VIP channel, clients, slaves); gateway; metrics and health of the four; console.
EXPOSE 9876 9878 10909 10911 10912 8080 8081 5557 5558 5559 5560 8280

CMD ["mqstandalone"]
