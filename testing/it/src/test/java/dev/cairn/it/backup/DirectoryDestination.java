package dev.cairn.it.backup;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import dev.cairn.backup.format.LogHeader;
import dev.cairn.it.cluster.Command;
import dev.cairn.it.cluster.Member;
import dev.cairn.it.cluster.RealCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Future;

/// Encrypted backups in a directory.
final class DirectoryDestination implements Destination {

  private final Path root;
  private final Path keyFile;
  private final Path header;
  private final Path savedHeader;

  DirectoryDestination(Path root) throws IOException {
    this.root = root;
    this.keyFile = Files.writeString(root.resolve("key"), KEY + "\n");
    this.header = root.resolve("log").resolve(LogHeader.NAME);
    this.savedHeader = root.resolve("saved-header");
  }

  @Override
  public String fullUrl() {
    return root.resolve("full").toString();
  }

  @Override
  public String logUrl() {
    return "local://" + root.resolve("log");
  }

  @Override
  public String keyFile() {
    return keyFile.toString();
  }

  @Override
  public List<String> secrets() {
    return List.of(KEY);
  }

  /// Each flush reads the log's header, and opening a FIFO without a writer blocks.
  @Override
  public void holdFlushes() throws IOException {
    Files.move(header, savedHeader);
    Command.run(List.of("mkfifo", header.toString()), "").assertSuccess();
  }

  /// After SIGSTOP and SIGCONT the kernel repeats the blocked `open`, which now finds the real
  /// header. The signals are repeated because SIGCONT discards a SIGSTOP that is still pending.
  @Override
  public void releaseFlushes(Member store, Future<?> flush) throws IOException {
    Files.move(savedHeader, header, ATOMIC_MOVE);
    RealCluster.awaiting("the held flush ends")
        .until(() -> {
          store.process().pause();
          store.process().resume();
          return flush.isDone();
        });
  }
}
