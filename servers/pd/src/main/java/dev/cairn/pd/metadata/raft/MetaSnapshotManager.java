package dev.cairn.pd.metadata.raft;

import dev.cairn.base.env.Disk;
import dev.cairn.base.env.Loops;
import dev.cairn.engine.Engine;
import dev.cairn.multiraft.group.Group;
import dev.cairn.multiraft.group.GroupEvent;
import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.multiraft.transport.MessageEpoch;
import dev.cairn.multiraft.transport.OutgoingSnapshot;
import dev.cairn.multiraft.transport.PeerRef;
import dev.cairn.multiraft.transport.ReceivedSnapshot;
import dev.cairn.multiraft.transport.Transport;
import dev.cairn.raft.Message;
import dev.cairn.raft.SnapshotStatus;
import dev.cairn.raft.log.SnapshotMeta;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;

/// Builds, sends and applies metadata snapshots. Snapshot builds and engine flushes run on one
/// background pool.
///
/// Thread-safe.
final class MetaSnapshotManager {
  private final Engine engine;
  private final ReplicaStorage storage;
  private final Transport transport;
  private final Disk disk;
  private final Path root;
  private final Loops.Pool pool;
  private final BiConsumer<Long, GroupEvent> post;
  private final AtomicLong sequence = new AtomicLong();
  private final AtomicBoolean flushing = new AtomicBoolean();

  /// @param root holds snapshot files while they are sent
  record Dependencies(Engine engine, Transport transport, Disk disk, Path root, Loops.Pool pool) {}

  /// @param post posts a message to the group with the given id
  MetaSnapshotManager(
      ReplicaStorage storage, Dependencies dependencies, BiConsumer<Long, GroupEvent> post)
      throws IOException {
    this.storage = storage;
    this.engine = dependencies.engine();
    this.transport = dependencies.transport();
    this.disk = dependencies.disk();
    this.root = dependencies.root();
    this.pool = dependencies.pool();
    this.post = post;
    disk.deleteRecursively(root);
    disk.createDirectories(root);
  }

  void send(Group group, PeerRef to) {
    long term = group.term();
    if (!pool.tryExecute(() -> buildAndSend(group, term, to))) {
      reportSent(group.id(), to, false);
    }
  }

  private void reportSent(long group, PeerRef to, boolean delivered) {
    var status = delivered ? SnapshotStatus.DELIVERED : SnapshotStatus.FAILED;
    post.accept(group, new GroupEvent.SnapshotSent(to.id(), status));
  }

  private void buildAndSend(Group group, long term, PeerRef to) {
    var directory = root.resolve(Long.toString(sequence.incrementAndGet()));
    try (var view = engine.snapshot()) {
      disk.createDirectories(directory);
      var position = ReplicaStorage.applied(view);
      storage.dump(view, ReceivedSnapshot.fileIn(directory, 0));
      var meta =
          new SnapshotMeta(position.index(), position.term(), ReplicaStorage.configuration(view));
      var install = new Message.InstallSnapshot(group.self().id(), to.id(), term, meta);
      transport.sendSnapshot(
          new GroupMessage.OfRaft(
              group.id(), group.self(), to, MessageEpoch.ZERO, install, null, null),
          new OutgoingSnapshot(directory, 1, new byte[0]),
          result -> {
            discard(directory);
            reportSent(group.id(), to, result == Transport.SnapshotResult.DELIVERED);
          });
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write a PD metadata snapshot to " + directory, e);
    }
  }

  /// Applies a snapshot, blocking until it is durable.
  void apply(SnapshotMeta meta, ReceivedSnapshot snapshot) {
    try {
      storage.restore(new AppliedPosition(meta.index(), meta.term()), snapshot.file(0));
    } catch (IOException e) {
      throw new UncheckedIOException(
          "cannot apply the PD metadata snapshot in " + snapshot.directory(), e);
    }
    discard(snapshot.directory());
  }

  void discard(Path directory) {
    try {
      disk.deleteRecursively(directory);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot delete " + directory, e);
    }
  }

  /// Schedules an engine flush.
  void scheduleFlush() {
    if (flushing.compareAndSet(false, true)) {
      boolean accepted =
          pool.tryExecute(() -> {
            engine.flush();
            flushing.set(false);
          });
      if (!accepted) {
        flushing.set(false);
      }
    }
  }
}
