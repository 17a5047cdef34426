package dev.cairn.pd.replica;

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
final class Snapshots {
  private final Engine engine;
  private final Memory memory;
  private final Transport transport;
  private final Disk disk;
  private final Path root;
  private final Loops.Pool pool;
  private final BiConsumer<Long, GroupEvent> post;
  private final AtomicLong built = new AtomicLong();
  private final AtomicBoolean flushing = new AtomicBoolean();

  /// @param root holds snapshot files while they are sent
  record Ways(Engine engine, Transport transport, Disk disk, Path root, Loops.Pool pool) {}

  /// @param post posts a message to the group with the given id
  Snapshots(Memory memory, Ways ways, BiConsumer<Long, GroupEvent> post) throws IOException {
    this.memory = memory;
    this.engine = ways.engine();
    this.transport = ways.transport();
    this.disk = ways.disk();
    this.root = ways.root();
    this.pool = ways.pool();
    this.post = post;
    disk.deleteRecursively(root);
    disk.createDirectories(root);
  }

  void send(Group group, PeerRef to) {
    long term = group.term();
    if (!pool.tryExecute(() -> build(group, term, to))) {
      done(group.id(), to, false);
    }
  }

  private void done(long group, PeerRef to, boolean delivered) {
    var status = delivered ? SnapshotStatus.DELIVERED : SnapshotStatus.FAILED;
    post.accept(group, new GroupEvent.SnapshotSent(to.id(), status));
  }

  private void build(Group group, long term, PeerRef to) {
    var directory = root.resolve(Long.toString(built.incrementAndGet()));
    try (var view = engine.snapshot()) {
      disk.createDirectories(directory);
      var at = Memory.applied(view);
      memory.dump(view, ReceivedSnapshot.fileIn(directory, 0));
      var meta = new SnapshotMeta(at.index(), at.term(), Memory.configuration(view));
      var install = new Message.InstallSnapshot(group.self().id(), to.id(), term, meta);
      transport.sendSnapshot(
          new GroupMessage.OfRaft(
              group.id(), group.self(), to, MessageEpoch.ZERO, install, null, null),
          new OutgoingSnapshot(directory, 1, new byte[0]),
          result -> {
            discard(directory);
            done(group.id(), to, result == Transport.SnapshotResult.DELIVERED);
          });
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write a PD metadata snapshot to " + directory, e);
    }
  }

  /// Applies a snapshot, blocking until it is durable.
  void putIn(SnapshotMeta meta, ReceivedSnapshot snapshot) {
    try {
      memory.restore(new Position(meta.index(), meta.term()), snapshot.file(0));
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
  void flush() {
    if (flushing.compareAndSet(false, true)) {
      boolean taken =
          pool.tryExecute(() -> {
            engine.flush();
            flushing.set(false);
          });
      if (!taken) {
        flushing.set(false);
      }
    }
  }
}
