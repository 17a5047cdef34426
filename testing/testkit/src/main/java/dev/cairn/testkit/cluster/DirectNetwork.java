package dev.cairn.testkit.cluster;

import dev.cairn.base.env.Disk;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.Loop;
import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.multiraft.transport.OutgoingSnapshot;
import dev.cairn.multiraft.transport.ReceivedSnapshot;
import dev.cairn.multiraft.transport.Transport;
import dev.cairn.multiraft.transport.TransportListener;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// An in-process network that delivers messages in order on one loop, and can isolate stores. For
/// tests only.
final class DirectNetwork implements AutoCloseable {
  private final Disk disk;
  private final Loop loop;
  private final Path root;
  private final Map<Long, TransportListener> stores = new ConcurrentHashMap<>();
  private final Set<Long> isolated = ConcurrentHashMap.newKeySet();
  private final AtomicLong snapshots = new AtomicLong();
  private final AtomicLong fileTransfers = new AtomicLong();
  private volatile Predicate<GroupMessage> dropFilter = _ -> false;

  DirectNetwork(Env env, Path root, Consumer<Throwable> onFatal) {
    this.disk = env.disk();
    this.loop = env.loops().open("direct-network", onFatal);
    this.root = root;
  }

  void join(long store, TransportListener inbound) {
    stores.put(store, inbound);
  }

  void leave(long store) {
    stores.remove(store);
  }

  void isolate(long store) {
    isolated.add(store);
  }

  void reconnect(long store) {
    isolated.remove(store);
  }

  void dropMessages(Predicate<GroupMessage> filter) {
    dropFilter = filter;
  }

  long snapshotsDelivered() {
    return snapshots.get();
  }

  Transport transportOf(long store) {
    return new Transport() {
      @Override
      public void send(GroupMessage message) {
        loop.execute(() -> deliver(store, message));
      }

      @Override
      public void flush() {}

      @Override
      public void sendSnapshot(
          GroupMessage.OfRaft message, OutgoingSnapshot snapshot, Consumer<SnapshotResult> done) {
        loop.execute(() -> deliverSnapshot(store, message, snapshot, done));
      }

      @Override
      public void sendFiles(
          GroupMessage.EntryFiles message, OutgoingSnapshot files, Consumer<SnapshotResult> done) {
        loop.execute(() ->
            done.accept(
                deliverFiles(store, message, files)
                    ? SnapshotResult.DELIVERED
                    : SnapshotResult.FAILED));
      }
    };
  }

  private void deliver(long from, GroupMessage message) {
    if (dropFilter.test(message)) {
      return;
    }
    long to = message.to().store();
    var inbound = stores.get(to);
    if (inbound != null && !isolated.contains(from) && !isolated.contains(to)) {
      inbound.deliver(message);
      return;
    }
    var sender = stores.get(from);
    if (sender != null) {
      sender.onUnreachable(message.group(), message.to().id());
    }
  }

  private void deliverSnapshot(
      long from,
      GroupMessage.OfRaft message,
      OutgoingSnapshot snapshot,
      Consumer<Transport.SnapshotResult> done) {
    long to = message.to().store();
    var inbound = stores.get(to);
    if (inbound == null || isolated.contains(from) || isolated.contains(to)) {
      done.accept(Transport.SnapshotResult.FAILED);
      return;
    }
    var target = root.resolve("received-" + snapshots.incrementAndGet());
    try {
      copy(snapshot, target);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    inbound.deliver(
        new GroupMessage.OfRaft(
            message.group(),
            message.from(),
            message.to(),
            message.epoch(),
            message.message(),
            message.keys(),
            new ReceivedSnapshot(target, snapshot.header())));
    done.accept(Transport.SnapshotResult.DELIVERED);
  }

  private boolean deliverFiles(long from, GroupMessage.EntryFiles message, OutgoingSnapshot files) {
    long to = message.to().store();
    var inbound = stores.get(to);
    if (inbound == null
        || isolated.contains(from)
        || isolated.contains(to)
        || dropFilter.test(message)
        || !inbound.acceptsFiles(message.group())) {
      return false;
    }
    var target = root.resolve("files-" + fileTransfers.incrementAndGet());
    try {
      copy(files, target);
      inbound.onFiles(message, target);
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  private void copy(OutgoingSnapshot files, Path target) throws IOException {
    disk.createDirectories(target);
    for (int index = 0; index < files.fileCount(); index++) {
      FileCopier.copyFile(
          disk,
          ReceivedSnapshot.fileIn(files.directory(), index),
          ReceivedSnapshot.fileIn(target, index));
    }
  }

  @Override
  public void close() {
    loop.close();
  }
}
