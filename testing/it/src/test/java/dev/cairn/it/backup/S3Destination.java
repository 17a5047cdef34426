package dev.cairn.it.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cairn.backup.storage.S3Server;
import dev.cairn.it.cluster.Member;
import dev.cairn.net.proxy.PartitionProxy;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;

/// Encrypted backups in a real S3 server. The log is written through a proxy that can stall.
final class S3Destination implements Destination, AutoCloseable {
  private final S3Server server;
  private final String target;
  private final PartitionProxy proxy;
  private final Path keyFile;

  S3Destination(Path directory) throws IOException {
    keyFile = Files.writeString(directory.resolve("key"), KEY + "\n");
    server = S3Server.start(directory);
    target = server.url("").replaceFirst(".*endpoint=http://([\\d.]+:\\d+).*", "$1");
    proxy = PartitionProxy.inFrontOf(0, () -> Optional.of(target));
  }

  @Override
  public String fullUrl() {
    return server.url("full");
  }

  @Override
  public String logUrl() {
    return server.url("log").replace(target, "127.0.0.1:" + proxy.address().getPort());
  }

  @Override
  public String keyFile() {
    return keyFile.toString();
  }

  @Override
  public List<String> secrets() {
    return List.of(
        KEY,
        S3Server.ACCESS_KEY,
        S3Server.SECRET_KEY,
        URLEncoder.encode(S3Server.SECRET_KEY, UTF_8));
  }

  @Override
  public void holdFlushes() {
    proxy.block(_ -> true);
  }

  @Override
  public void releaseFlushes(Member store, Future<?> flush) {
    proxy.unblock();
  }

  @Override
  public void close() {
    proxy.close();
    server.close();
  }
}
