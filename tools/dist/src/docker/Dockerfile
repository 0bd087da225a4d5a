# After mvn package, from the root of the source tree:
#   docker build -t lockstep -t lockstep:0.9.0 --build-arg COMMIT=$(.mvn/commit.sh) -f tools/dist/src/docker/Dockerfile tools/dist
FROM eclipse-temurin:25-jre-noble

ENV ZOO_CONF_DIR=/conf ZOO_DATA_DIR=/data ZOO_DATA_LOG_DIR=/datalog ZOO_LOG_DIR=/logs \
    ZOO_TICK_TIME=2000 ZOO_INIT_LIMIT=5 ZOO_SYNC_LIMIT=2 ZOO_MAX_CLIENT_CNXNS=60 \
    ZOO_AUTOPURGE_PURGEINTERVAL=0 ZOO_AUTOPURGE_SNAPRETAINCOUNT=3 \
    ZOO_STANDALONE_ENABLED=true ZOO_ADMINSERVER_ENABLED=true \
    ZOOCFGDIR=/conf PATH=$PATH:/lockstep/bin

# Probes, hooks and wrappers use nc, wget, curl and gosu, as in the official image. The libraries are for transport=rdma.
RUN apt-get update \
    && apt-get install -y --no-install-recommends netcat-openbsd wget curl gosu ca-certificates \
        librdmacm1 libibverbs1 ibverbs-providers \
    && rm -rf /var/lib/apt/lists/*

COPY src/docker/docker-entrypoint.sh src/docker/wait-until-stoppable.sh /
ADD target/lockstep-*.tar.gz /
# The user has uid 1000, as in ZooKeeper's official image; Ubuntu's base image gives that number to a user of its own.
# Group 0 may write too, because Docker and OpenShift put a user without a passwd entry in that group.
RUN mv /lockstep-* /lockstep \
    && if user=$(id -un 1000 2>/dev/null); then userdel "$user"; fi \
    && groupadd --non-unique --gid 1000 zookeeper \
    && useradd --uid 1000 --gid 1000 --no-create-home --home-dir /data --shell /usr/sbin/nologin zookeeper \
    && install -d -o zookeeper -g root -m 775 /conf /data /datalog /logs \
    && cp /lockstep/conf/logback*.xml /conf/ \
    && zkServer.sh prepare

ARG COMMIT=unknown
LABEL org.opencontainers.image.title=Lockstep org.opencontainers.image.version=0.9.0 org.opencontainers.image.revision=$COMMIT

# Probes written for the official image run bin/zkServer.sh.
WORKDIR /lockstep
VOLUME ["/data", "/datalog", "/logs"]
# client port, the two server ports, admin server
EXPOSE 2181 2888 3888 8080
ENTRYPOINT ["/docker-entrypoint.sh"]
CMD ["zkServer.sh", "start-foreground"]
