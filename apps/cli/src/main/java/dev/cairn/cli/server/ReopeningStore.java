package dev.cairn.cli.server;

import dev.cairn.engine.CorruptDataException;
import dev.cairn.server.StoreServer;
import dev.cairn.server.corruption.ReopenRequiredException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs a store, and restarts it within the process when a corrupt data file requires that: RocksDB
/// rejects writes after a compaction has met one, and removes some files only while it is closed.
final class ReopeningStore implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(ReopeningStore.class);

  /// Two are expected for one file. More mean that restarting does not help.
  private static final int RESTARTS_PER_FILE_MAX = 4;

  private final Supplier<StoreServer> start;
  private final CompletableFuture<Throwable> fatal = new CompletableFuture<>();
  private final Map<String, Integer> restarts = new HashMap<>();
  private @Nullable StoreServer current;
  private boolean closed;

  /// Starts the store, and throws if that fails.
  ReopeningStore(Supplier<StoreServer> start) {
    this.start = start;
    var first = start.get();
    current = first;
    Thread.ofPlatform().daemon().name("reopen").start(() -> supervise(first));
  }

  /// Completes with the first failure that a restart does not fix.
  CompletableFuture<Throwable> fatal() {
    return fatal;
  }

  private void supervise(StoreServer first) {
    var server = first;
    try {
      while (true) {
        var failure = server.fatal().join();
        var file = corruptFile(failure);
        if (file == null || restarts.merge(file, 1, Integer::sum) > RESTARTS_PER_FILE_MAX) {
          fatal.complete(failure);
          return;
        }
        log.atWarn()
            .addKeyValue("file", file)
            .addKeyValue("cause", failure.getMessage())
            .log("restarting the store within this process because of a corrupt data file");
        if (!replace(null)) {
          return;
        }
        server = start.get();
        ThreadPriorities.adjust();
        if (!replace(server)) {
          return;
        }
      }
    } catch (RuntimeException | Error failure) {
      fatal.complete(failure);
    }
  }

  private static @Nullable String corruptFile(Throwable failure) {
    for (var cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof CorruptDataException corrupt) {
        return corrupt.file();
      }
      if (cause instanceof ReopenRequiredException reopen) {
        return reopen.file();
      }
    }
    return null;
  }

  /// Closes the current store, if any. Returns false, and closes `next` too, after [#close].
  private synchronized boolean replace(@Nullable StoreServer next) {
    if (current != null) {
      current.close();
    }
    current = next;
    if (closed && next != null) {
      next.close();
    }
    return !closed;
  }

  @Override
  public synchronized void close() {
    closed = true;
    replace(null);
  }
}
