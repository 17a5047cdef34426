package dev.cairn.raft.story;

import dev.cairn.raft.ElectionJitter;
import dev.cairn.raft.RaftConfig;
import dev.cairn.raft.RaftNode;
import dev.cairn.raft.ReadReady;
import dev.cairn.raft.Ready;
import dev.cairn.raft.Transition;
import dev.cairn.raft.log.Entry;
import dev.cairn.raft.log.EntryKind;
import dev.cairn.raft.log.SnapshotMeta;
import dev.cairn.raft.membership.ConfState;
import dev.cairn.raft.simulation.ChangeCodec;
import dev.cairn.raft.simulation.SimDisk;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One peer of a [Cluster]: its node, its disk, and a state machine that lists the applied data.
final class Member {
  private final Cluster cluster;
  private final long id;
  private final RaftConfig config;
  private final SimDisk disk;
  private final ElectionJitter jitter;
  private final Deque<Ready> unwritten = new ArrayDeque<>();
  private final List<Entry> applied = new ArrayList<>();
  private final List<ReadReady> reads = new ArrayList<>();
  private final List<Long> droppedReads = new ArrayList<>();
  private final List<Transition> transitions = new ArrayList<>();
  private final List<List<Entry>> batches = new ArrayList<>();
  private RaftNode node;
  private final Deque<Entry> unapplied = new ArrayDeque<>();
  private boolean diskHolds;
  private boolean applyingHolds;
  private boolean down;
  private long lastApplied;
  private long roundConfirmed;
  private long roundStarted;
  private @Nullable SnapshotMeta installed;

  Member(Cluster cluster, long id, RaftConfig config, SimDisk disk, ElectionJitter jitter) {
    this.cluster = cluster;
    this.id = id;
    this.config = config;
    this.disk = disk;
    this.jitter = jitter;
    this.node = start();
  }

  private RaftNode start() {
    lastApplied = disk.applied();
    return RaftNode.create(
        config, id, disk.hardState(), disk.configuration(), disk.applied(), disk, jitter);
  }

  RaftNode node() {
    return node;
  }

  SimDisk disk() {
    return disk;
  }

  boolean isDown() {
    return down;
  }

  /// The durable log entries, like `6@6:a`.
  List<String> durableLog() {
    List<String> log = new ArrayList<>();
    for (long index = disk.firstIndex(); index <= disk.lastIndex(); index++) {
      log.add(text(disk.get(index)));
    }
    return log;
  }

  private static String text(Entry entry) {
    String data = new String(entry.data(), StandardCharsets.UTF_8);
    return entry.index() + "@" + entry.term() + ":" + data;
  }

  /// The applied data in order, without conf changes and empty entries.
  List<String> applied() {
    return applied.stream()
        .filter(entry -> entry.kind() == EntryKind.NORMAL && !entry.isEmpty())
        .map(entry -> new String(entry.data(), StandardCharsets.UTF_8))
        .toList();
  }

  List<ReadReady> reads() {
    return reads;
  }

  List<Long> droppedReads() {
    return droppedReads;
  }

  List<Transition> transitions() {
    return transitions;
  }

  /// The committed entries of each output.
  List<List<Entry>> batches() {
    return batches;
  }

  long roundStarted() {
    return roundStarted;
  }

  long roundConfirmed() {
    return roundConfirmed;
  }

  @Nullable SnapshotMeta installed() {
    return installed;
  }

  /// Processes one output; false if there was none.
  boolean processOutput() {
    if (down || !node.hasOutput()) {
      return write();
    }
    Ready output = node.takeOutput();
    output.messages().forEach(cluster::post);
    unwritten.add(output);
    reads.addAll(output.reads());
    droppedReads.addAll(output.droppedReads());
    transitions.addAll(output.transitions());
    roundStarted = output.roundStarted();
    roundConfirmed = output.roundConfirmed();
    if (!output.committed().isEmpty()) {
      batches.add(output.committed());
    }
    unapplied.addAll(output.committed());
    applyReady();
    output.snapshotsWanted().forEach(peer -> cluster.snapshotWanted(id, peer));
    write();
    return true;
  }

  private boolean write() {
    if (down || diskHolds || unwritten.isEmpty()) {
      return false;
    }
    Ready output = unwritten.removeFirst();
    disk.write(output, false);
    SnapshotMeta snapshot = output.snapshot();
    if (snapshot != null) {
      installed = snapshot;
      lastApplied = snapshot.index();
      node.onApplied(lastApplied);
    }
    node.onPersisted(output.number());
    output.afterPersisted().forEach(cluster::post);
    return true;
  }

  private void applyReady() {
    while (!applyingHolds && !unapplied.isEmpty()) {
      apply(unapplied.removeFirst());
    }
  }

  private void apply(Entry entry) {
    applied.add(entry);
    lastApplied = entry.index();
    if (entry.kind() == EntryKind.CHANGE) {
      node.applyChange(ChangeCodec.decode(entry.data()));
    }
    node.onApplied(lastApplied);
  }

  void holdDisk() {
    diskHolds = true;
  }

  void releaseDisk() {
    diskHolds = false;
  }

  void holdApplying() {
    applyingHolds = true;
  }

  void releaseApplying() {
    applyingHolds = false;
    applyReady();
  }

  /// Discards all state that is not on disk.
  void crash() {
    down = true;
    unwritten.clear();
    unapplied.clear();
    diskHolds = false;
    applyingHolds = false;
  }

  void restart() {
    down = false;
    applied.clear();
    node = start();
  }

  /// Flushes the state machine and compacts the log up to the applied index.
  SnapshotMeta compact() {
    ConfState now = node.configuration();
    disk.flush(lastApplied, now);
    SnapshotMeta meta = new SnapshotMeta(lastApplied, disk.term(lastApplied), now);
    disk.compact(lastApplied);
    return meta;
  }

  SnapshotMeta snapshot() {
    return new SnapshotMeta(lastApplied, disk.term(lastApplied), node.configuration());
  }
}
