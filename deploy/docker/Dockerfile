# docker build -t cairn:0.6.0-SNAPSHOT -f deploy/docker/Dockerfile apps/cli/target      (after ./cairn release)
# For a smaller image, run ./cairn release --platform linux-x86_64 (or linux-aarch64), and build from apps/cli/target/linux-x86_64.
# docker run --rm -p 127.0.0.1:2379:2379 -p 127.0.0.1:20160-20162:20160-20162 cairn:0.6.0-SNAPSHOT playground --host 0.0.0.0 --allow-plaintext
FROM eclipse-temurin:25-jre
ADD cairn-*.tar.gz /opt/
RUN mv /opt/cairn-* /opt/cairn && useradd --system --create-home --home-dir /data cairn && chmod 700 /data
# In a step of its own, because the cache depends on file times, which a finished layer may round.
RUN /opt/cairn/cairn optimize
USER cairn
WORKDIR /data
VOLUME /data
# With USE_SYSTEM_CA_CERTS=1, the base image's script makes Java trust /certificates/*.crt, such as a private CA of S3.
ENTRYPOINT ["/__cacert_entrypoint.sh", "/opt/cairn/cairn"]
CMD ["--help"]
