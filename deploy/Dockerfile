# A node in a container, from the archive of the distribution:
#   mvn package -DskipTests && docker build -f deploy/Dockerfile -t quoin kv-dist
#   docker run -p 127.0.0.1:7400:7400 -v quoin:/data quoin
FROM eclipse-temurin:21-jre

# With "quoin-*.tar.gz" this also takes that of RocksDB, which is unpacked over the other.
ARG ARCHIVES=target/quoin-[0-9]*.tar.gz
COPY ${ARCHIVES} /tmp/
RUN mkdir /opt/quoin \
 && for archive in /tmp/quoin-*.tar.gz; do tar -xzf "$archive" -C /opt/quoin --strip-components=1; done \
 && rm /tmp/quoin-*.tar.gz \
 && ln -s /opt/quoin/bin/kv /usr/local/bin/kv \
 && groupadd --gid 7400 quoin \
 && useradd --uid 7400 --gid 7400 --home-dir /data --no-create-home quoin \
 && install -d -o quoin -g quoin /data /backups

# Numeric, so that Kubernetes can tell that it is not root.
USER 7400:7400
WORKDIR /data
VOLUME /data

# Keeps the class cache of short commands off the data volume.
ENV KV_CACHE=/dev/null

# Any setting of a node can be given so; docs/configuration.md has them all.
ENV QUOIN_STORE_DATA=/data/store \
    QUOIN_DEFAULT_ENDPOINT=0.0.0.0:7400
EXPOSE 7400

ENTRYPOINT ["/opt/quoin/bin/kv"]
CMD ["server", "--config", "/dev/null"]
