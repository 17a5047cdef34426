package dev.cairn.store.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.Disk;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.memory.MemoryEngine;
import dev.cairn.engine.memory.MemoryOptions;
import dev.cairn.engine.raftlog.LogEntry;
import dev.cairn.engine.raftlog.segment.SegmentRaftLog;
import dev.cairn.engine.raftlog.segment.SegmentRaftLogConfig;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import dev.cairn.store.command.LogEntryCodec;
import dev.cairn.store.region.ApplyState;
import dev.cairn.store.region.DataKeys;
import dev.cairn.store.region.LocalPeerState;
import dev.cairn.store.region.LocalStateStorage;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StoredDataTest {
  private static final long REGION = 4;

  private final Disk disk = SystemEnv.create().disk();
  private final MemoryEngine engine = new MemoryEngine(disk, MemoryOptions.WITHOUT_WAL);
  private final SegmentRaftLog log;

  StoredDataTest(@TempDir Path directory) {
    log = SegmentRaftLog.open(disk, directory.resolve("raft"), SegmentRaftLogConfig.defaults());
    var initial = ApplyState.INITIAL;
    var batch = log.batch();
    batch.truncate(REGION, initial.index(), initial.term());
    log.write(batch);
    state(LocalPeerState.Phase.NORMAL, initial);
  }

  @AfterEach
  void close() {
    log.close();
    engine.close();
  }

  private void state(LocalPeerState.Phase phase, ApplyState applied) {
    var peer = new Peer(5, 1, Peer.Role.VOTER);
    var region = new Region(REGION, KeyRange.ALL, new Epoch(1, 1), List.of(peer));
    try (var batch = engine.batch()) {
      LocalStateStorage.putPeer(batch, new LocalPeerState(phase, region, peer.id()));
      LocalStateStorage.putApplied(batch, REGION, applied);
      engine.write(batch);
    }
  }

  private void append(long index, byte[] data) {
    var batch = log.batch();
    batch.append(REGION, List.of(new LogEntry(index, 6, (byte) 0, data)));
    log.write(batch);
  }

  private boolean hasData() {
    return StoredData.exists(engine, log);
  }

  @Test
  void aStoreThatOnlyElectedLeadersHoldsNothing() {
    assertThat(hasData()).isFalse();
    append(6, new byte[0]);
    append(7, LogEntryCodec.compact(6, 6));
    assertThat(hasData()).isFalse();
  }

  @Test
  void aPairOfAnyFamilyIsData() {
    for (var family : List.of(ColumnFamily.DEFAULT, ColumnFamily.LOCK, ColumnFamily.WRITE)) {
      byte[] key = DataKeys.encode(Key.of("k").bytes());
      try (var batch = engine.batch()) {
        batch.put(family, key, new byte[0]);
        engine.write(batch);
      }
      assertThat(hasData()).isTrue();
      try (var batch = engine.batch()) {
        batch.delete(family, key);
        engine.write(batch);
      }
      assertThat(hasData()).isFalse();
    }
  }

  @Test
  void aWriteThatIsOnlyInTheLogIsDataUntilItIsApplied() {
    append(6, new byte[0]);
    append(7, LogEntryCodec.writes(1, List.of(new byte[] {1}), 1));
    append(8, new byte[0]);
    assertThat(hasData()).isTrue();
    state(LocalPeerState.Phase.NORMAL, new ApplyState(6, 6));
    assertThat(hasData()).isTrue();
    state(LocalPeerState.Phase.NORMAL, new ApplyState(7, 6));
    assertThat(hasData()).isFalse();
  }

  @Test
  void aPartlyAppliedSnapshotIsData() {
    state(LocalPeerState.Phase.APPLYING, ApplyState.INITIAL);
    assertThat(hasData()).isTrue();
    state(LocalPeerState.Phase.TOMBSTONE, ApplyState.INITIAL);
    assertThat(hasData()).isFalse();
  }
}
