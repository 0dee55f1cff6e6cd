# Builds the image of a Quoin node from the distribution archive:
#   mvn package -DskipTests && docker build -f deploy/Dockerfile -t quoin tools/kv-dist
# docs/guides/deploy.md says how to run it.

# A separate stage keeps the packed archives out of the image's layers.
FROM scratch AS archives
# To include the RocksDB engine, set ARCHIVES to "target/quoin-*.tar.gz", which matches all archives.
# To include only the AWS SDK, set it to "target/quoin-[0-9a]*.tar.gz".
ARG ARCHIVES=target/quoin-[0-9]*.tar.gz
COPY ${ARCHIVES} /

FROM eclipse-temurin:25-jre-noble
RUN --mount=type=bind,from=archives,target=/archives \
    mkdir /opt/quoin \
 && for archive in /archives/quoin-*.tar.gz; do tar -xzf "$archive" -C /opt/quoin --strip-components=1 || exit; done \
 && ln -s /opt/quoin/bin/kv /usr/local/bin/kv \
 && groupadd --gid 7400 quoin \
 && useradd --uid 7400 --gid 7400 --home-dir /data --no-create-home quoin \
 && install -d -o quoin -g quoin /data /backups

# Archives the classes of a running cluster, so that nodes start sooner and need less memory.
RUN cd /tmp \
 && (timeout 20 env KV_JAVA_OPTS=-XX:DumpLoadedClassList=loaded kv dev --in-process --port 0 || test $? = 124) \
 && grep -v '^@.*\(picocli\|quoin/kv/cli\)' loaded >list \
 && java -Xshare:dump -XX:SharedClassListFile=list -XX:SharedArchiveFile=/opt/quoin/lib/node-classes \
      -cp /opt/quoin/lib/quoin.jar \
 && rm -r loaded list quoin-dev

# A numeric ID lets Kubernetes verify that the user is not root.
USER 7400:7400
WORKDIR /data
VOLUME /data

# Keeps the class cache of short commands off the data volume.
ENV KV_CACHE=/dev/null

# Any node setting can be given as an environment variable; see docs/reference/configuration.md.
# The node listens on every interface, so it starts only once quoin.security.enabled is set.
ENV QUOIN_STORE_DATA=/data/store \
    QUOIN_DEFAULT_ENDPOINT=0.0.0.0:7400
EXPOSE 7400

ENTRYPOINT ["/opt/quoin/bin/kv"]
CMD ["server", "--config", "/dev/null"]
