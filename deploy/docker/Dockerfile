# docker build -t cairn:0.1.0-SNAPSHOT -f deploy/docker/Dockerfile apps/cli/target      (after ./cairn release)
# docker run --rm cairn:0.1.0-SNAPSHOT playground
FROM eclipse-temurin:25-jre
ADD cairn-*.tar.gz /opt/
RUN mv /opt/cairn-* /opt/cairn && useradd --system --create-home --home-dir /data cairn
# In a step of its own, because the cache depends on file times, which a finished layer may round.
RUN /opt/cairn/cairn optimize
USER cairn
WORKDIR /data
VOLUME /data
ENTRYPOINT ["/opt/cairn/cairn"]
CMD ["--help"]
