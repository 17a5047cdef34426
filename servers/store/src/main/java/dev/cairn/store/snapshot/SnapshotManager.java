package dev.cairn.store.snapshot;

import dev.cairn.base.env.Disk;
import dev.cairn.base.env.Loops;
import dev.cairn.base.error.Invariant;
import dev.cairn.engine.CorruptDataException;
import dev.cairn.multiraft.group.Group;
import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.multiraft.transport.MessageEpoch;
import dev.cairn.multiraft.transport.PeerRef;
import dev.cairn.multiraft.transport.ReceivedSnapshot;
import dev.cairn.multiraft.transport.Transport;
import dev.cairn.raft.Message;
import dev.cairn.raft.log.SnapshotMeta;
import dev.cairn.store.lifecycle.BatchingExecutor;
import dev.cairn.store.region.ApplyState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends and installs a store's snapshots. Concurrent sends are limited; one beyond the limit
/// fails, and Raft retries it.
///
/// Thread-safe.
public final class SnapshotManager implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(SnapshotManager.class);
  private static final int BACKGROUND_TASKS_MAX = 1_024;
  private static final int INSTALL_BATCH_MAX = 16;

  private final SnapshotBuilder builder;
  private final SnapshotInstaller installer;
  private final Transport transport;
  private final Disk disk;
  private final Path sendRoot;
  private final int sendingMax;
  private final Pools pools;
  private final BatchingExecutor<Received> installations;
  private final AtomicLong sent = new AtomicLong();
  private final AtomicInteger sending = new AtomicInteger();
  private final AtomicInteger installing = new AtomicInteger();
  private final AtomicInteger backgroundTasks = new AtomicInteger();

  /// Separate threads, so that a repair delays no split check, and sending delays no installation.
  public record Pools(Loops.Pool build, Loops.Pool install, Loops.Pool background) {}

  private record Received(SnapshotInstaller.Installation installation, Runnable callback) {}

  /// Keeps the files of up to `sendingMax` outgoing snapshots under `root`, and deletes any that a
  /// crash left there.
  public SnapshotManager(
      SnapshotBuilder builder,
      SnapshotInstaller installer,
      Transport transport,
      Disk disk,
      Path root,
      int sendingMax,
      Pools pools)
      throws IOException {
    this.builder = builder;
    this.installer = installer;
    this.transport = transport;
    this.disk = disk;
    this.sendRoot = root.resolve("send");
    this.sendingMax = sendingMax;
    this.pools = pools;
    this.installations = new BatchingExecutor<>(pools.install, INSTALL_BATCH_MAX, this::installAll);
    disk.deleteRecursively(sendRoot);
    disk.createDirectories(sendRoot);
    // The installer's files are under the same root, so its directory entry must be durable.
    disk.syncDirectory(
        Invariant.present(root.toAbsolutePath().getParent(), "parent directory of " + root));
  }

  /// Finishes the installations that a crash interrupted. Call it before any peer is opened.
  public void recover() throws IOException {
    installer.recover();
  }

  /// The number of snapshots being built or sent.
  public int sending() {
    return sending.get();
  }

  /// The number of snapshots being installed.
  public int installing() {
    return installing.get();
  }

  /// Runs other slow work; returns false if too much is queued.
  public boolean tryRun(Runnable work) {
    return tryRun(work, BACKGROUND_TASKS_MAX);
  }

  private boolean tryRun(Runnable work, int waitingMax) {
    boolean queued =
        backgroundTasks.incrementAndGet() <= waitingMax
            && pools.background.tryExecute(() -> {
              backgroundTasks.decrementAndGet();
              work.run();
            });
    if (!queued) {
      backgroundTasks.decrementAndGet();
    }
    return queued;
  }

  /// Builds a snapshot of the group's Region and sends it to `to`; `callback` receives whether it
  /// was delivered. Returns false if it could not start.
  ///
  /// @param term the leader's term
  public boolean send(
      Group group, long term, PeerRef to, MessageEpoch stamp, Consumer<Boolean> callback) {
    if (sending.incrementAndGet() > sendingMax
        || !pools.build.tryExecute(() -> build(group, term, to, stamp, callback))) {
      sending.decrementAndGet();
      callback.accept(false);
      return false;
    }
    return true;
  }

  private void build(
      Group group, long term, PeerRef to, MessageEpoch stamp, Consumer<Boolean> callback) {
    var directory = sendRoot.resolve(group.id() + "-" + to.id() + "-" + sent.incrementAndGet());
    try {
      var built = builder.build(group.id(), directory);
      if (built.isEmpty()) {
        onSendFinished(directory, false, callback);
        return;
      }
      var message =
          new GroupMessage.OfRaft(
              group.id(),
              group.self(),
              to,
              stamp,
              new Message.InstallSnapshot(group.self().id(), to.id(), term, built.get().meta()),
              null,
              null);
      transport.sendSnapshot(
          message,
          built.get().files(),
          result -> {
            boolean delivered = result == Transport.SnapshotResult.DELIVERED;
            log.atInfo()
                .addKeyValue("region", group.id())
                .addKeyValue("to", to.store())
                .addKeyValue("index", built.get().meta().index())
                .addKeyValue("result", result)
                .log(delivered ? "snapshot sent" : "snapshot not delivered; Raft retries it");
            onSendFinished(directory, delivered, callback);
          });
    } catch (CorruptDataException _) {
      onSendFinished(directory, false, callback);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot build a snapshot in " + directory, e);
    }
  }

  private void onSendFinished(Path directory, boolean delivered, Consumer<Boolean> callback) {
    sending.decrementAndGet();
    discard(directory);
    callback.accept(delivered);
  }

  /// Installs a received snapshot, then calls `callback`.
  public void install(
      SnapshotMeta meta,
      SnapshotHeader header,
      long peerId,
      SnapshotInstaller.Replaced replaced,
      ReceivedSnapshot files,
      Runnable callback) {
    installing.incrementAndGet();
    var position = new ApplyState(meta.index(), meta.term());
    installations.add(
        new Received(
            new SnapshotInstaller.Installation(
                header, position, peerId, replaced, files.directory()),
            callback));
  }

  private void installAll(List<Received> batch) {
    try {
      installer.install(batch.stream().map(Received::installation).toList());
    } catch (IOException e) {
      var directories = batch.stream().map(one -> one.installation.received()).toList();
      throw new UncheckedIOException("cannot install the snapshots in " + directories, e);
    }
    installing.addAndGet(-batch.size());
    batch.forEach(one -> one.callback.run());
  }

  /// Deletes a snapshot's files in the background. If the pool is full, the next start deletes
  /// them.
  public void discard(Path directory) {
    var _ = tryRun(() -> delete(directory), 2 * BACKGROUND_TASKS_MAX);
  }

  private void delete(Path directory) {
    try {
      disk.deleteRecursively(directory);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot delete snapshot " + directory, e);
    }
  }

  @Override
  public void close() {
    pools.build.close();
    pools.install.close();
    pools.background.close();
  }
}
