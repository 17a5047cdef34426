package dev.cairn.store.split;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.Disk;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.ForwardingEngine;
import dev.cairn.engine.WriteBatch;
import dev.cairn.engine.memory.MemoryEngine;
import dev.cairn.engine.memory.MemoryOptions;
import dev.cairn.engine.raftlog.HardStateRecord;
import dev.cairn.engine.raftlog.LogEntry;
import dev.cairn.engine.raftlog.segment.SegmentRaftLog;
import dev.cairn.engine.raftlog.segment.SegmentRaftLogConfig;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.GcSafePoints;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import dev.cairn.engine.replicated.WriteCommand;
import dev.cairn.store.command.LogEntryCodec;
import dev.cairn.store.command.WriteCodec;
import dev.cairn.store.lifecycle.InitialPeerState;
import dev.cairn.store.region.ApplyState;
import dev.cairn.store.region.DataKeys;
import dev.cairn.store.region.LocalPeerState;
import dev.cairn.store.region.LocalStateStorage;
import dev.cairn.store.region.StoreSafePoints;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SplitReplayTest {
  private static final long STORE = 1;
  private static final long TERM = 6;
  private static final Region WHOLE =
      new Region(10, KeyRange.ALL, new Epoch(1, 1), List.of(new Peer(11, STORE, Peer.Role.VOTER)));

  private final Disk disk = SystemEnv.create().disk();
  private final MemoryEngine engine = new MemoryEngine(disk, MemoryOptions.WITHOUT_WAL);
  private final SegmentRaftLog log;

  private record Halves(Region child, Region parent) {}

  SplitReplayTest(@TempDir Path directory) {
    log = SegmentRaftLog.open(disk, directory.resolve("raft"), SegmentRaftLogConfig.defaults());
    startLog(WHOLE);
    try (var batch = engine.batch()) {
      LocalStateStorage.putIdent(batch, new LocalStateStorage.Ident(7, STORE));
      InitialPeerState.stage(batch, new LocalPeerState(LocalPeerState.Phase.NORMAL, WHOLE, 11));
      engine.write(batch);
    }
  }

  @AfterEach
  void close() {
    log.close();
    engine.close();
  }

  @Test
  void theParentIsAppliedExactlyToTheSplitAlthoughNoCommitIsStored() {
    append(WHOLE, put("a", 1));
    var halves = split(WHOLE, "m", 20);
    append(halves.parent(), put("x", 1));
    split(halves.parent(), "t", 30);
    startLog(halves.child());
    append(halves.child(), put("a", 2));
    var vote = vote(20);

    SplitReplay.run(engine, log);

    assertThat(regions()).containsExactly(halves.parent(), halves.child());
    assertThat(LocalStateStorage.applied(engine, 10)).isEqualTo(new ApplyState(7, TERM));
    assertThat(LocalStateStorage.applied(engine, 20)).isEqualTo(ApplyState.INITIAL);
    assertThat(get("a")).hasSize(1);
    assertThat(get("x")).isNull();
    assertThat(log.hardState(20)).isEqualTo(vote);
    assertThat(log.lastIndex(20)).isEqualTo(6);
  }

  @Test
  void theVoteOfAnUninitializedPeerProvesNoSplit() {
    split(WHOLE, "m", 20);
    vote(20);
    SplitReplay.run(engine, log);
    assertThat(regions()).containsExactly(WHOLE);
  }

  @Test
  void rejectedEntriesHaveNoEffectAndEarlierSplitsDo() {
    var first = split(WHOLE, "g", 20);
    append(WHOLE, put("stale", 1));
    split(WHOLE, "k", 30);
    append(first.parent(), new WriteCommand.Mutate(put("in flashback", 1).mutations(), 99));
    var second = split(first.parent(), "m", 40);
    startLog(second.child());

    SplitReplay.run(engine, log);

    assertThat(regions()).containsExactly(second.parent(), first.child(), second.child());
    assertThat(get("stale")).isNull();
    assertThat(get("in flashback")).isNull();
  }

  @Test
  void theSafePointOfAGcWriteIsStored() {
    append(WHOLE, put("a", 1));
    var deletion = new Mutation.Delete(ColumnFamily.DEFAULT, Key.of("a").bytes());
    append(
        WHOLE,
        new WriteCommand.CollectGarbage(
            GcSafePoints.of(50), new WriteCommand.Mutate(List.of(deletion))));
    startLog(split(WHOLE, "m", 20).child());

    SplitReplay.run(engine, log);

    assertThat(get("a")).isNull();
    assertThat(StoreSafePoints.read(engine)).isEqualTo(GcSafePoints.of(50));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void anInterruptedReplayOfAChainIsCompletedByTheNext(int writes) {
    int large = 700 << 10;
    append(WHOLE, put("a", large));
    append(WHOLE, put("b", large));
    var first = split(WHOLE, "m", 20);
    startLog(first.child());
    append(first.child(), put("b", large + 1));
    append(first.child(), put("c", large));
    var second = split(first.child(), "g", 30);
    startLog(second.child());
    var crashing =
        new ForwardingEngine(engine) {
          private int written;

          @Override
          public void write(WriteBatch batch) {
            if (written++ == writes) {
              throw new IllegalStateException("crash");
            }
            super.write(batch);
          }
        };

    assertThatThrownBy(() -> SplitReplay.run(crashing, log)).hasMessage("crash");
    SplitReplay.run(engine, log);

    assertThat(regions()).containsExactly(first.parent(), second.parent(), second.child());
    assertThat(get("a")).hasSize(large);
    assertThat(get("b")).hasSize(large + 1);
    assertThat(get("c")).hasSize(large);
  }

  @Test
  void anEntryThatTheSplitHadFlushedIsReportedAsLost() {
    append(WHOLE, new WriteCommand.Flashback(99, false));
    startLog(split(WHOLE, "m", 20).child());
    assertThatThrownBy(() -> SplitReplay.run(engine, log))
        .hasMessageContaining("lacks entry 6 of region 10");
  }

  /// Appends a split that creates Region `child` to the left of `key`.
  private Halves split(Region region, String key, long child) {
    var part = new SplitCommand.Part(Key.of(key), child, List.of(child + 1));
    var split = new SplitCommand(region.epoch(), true, List.of(part));
    append(region, LogEntryCodec.split(split.encode()));
    var parts = split.apply(region);
    return new Halves(parts.getFirst(), parts.getLast());
  }

  private static WriteCommand.Mutate put(String key, int valueBytes) {
    return new WriteCommand.Mutate(
        List.of(new Mutation.Put(ColumnFamily.DEFAULT, Key.of(key).bytes(), new byte[valueBytes])));
  }

  private void append(Region region, WriteCommand command) {
    byte[] write = WriteCodec.encode(command, region);
    append(region, LogEntryCodec.writes(region.epoch().version(), List.of(write), write.length));
  }

  private void append(Region region, byte[] data) {
    var batch = log.batch();
    long index = log.lastIndex(region.id()) + 1;
    batch.append(region.id(), List.of(new LogEntry(index, TERM, (byte) 0, data)));
    log.write(batch);
  }

  private void startLog(Region region) {
    InitialPeerState.initLog(log, region.id(), ApplyState.INITIAL);
  }

  private HardStateRecord vote(long region) {
    var state = new HardStateRecord(TERM, region + 1, log.hardState(region).commit());
    var batch = log.batch();
    batch.hardState(region, state);
    log.write(batch);
    return state;
  }

  private List<Region> regions() {
    return LocalStateStorage.allPeers(engine).stream().map(LocalPeerState::region).toList();
  }

  private byte[] get(String key) {
    return engine.get(ColumnFamily.DEFAULT, DataKeys.encode(Key.of(key).bytes()));
  }
}
