package dev.cairn.store.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import dev.cairn.raft.log.Entry;
import dev.cairn.raft.log.EntryKind;
import dev.cairn.store.region.LocalPeerState;
import dev.cairn.store.region.MergeState;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class MergeCommandsTest {
  private static final Region SOURCE = region(5, "b", "m", new Epoch(4, 7), 10, 20);
  private static final Region TARGET = region(6, "m", "y", new Epoch(3, 9), 20, 10);
  private static final LocalPeerState SOURCE_PEER = peer(SOURCE, List.of(1L));
  private static final LocalPeerState TARGET_PEER = peer(TARGET, List.of(2L));
  private static final PrepareMerge PREPARE = new PrepareMerge(SOURCE.epoch(), 100, TARGET);

  private static Region region(long id, String start, String end, Epoch epoch, long... stores) {
    var peers = new ArrayList<Peer>();
    for (long store : stores) {
      peers.add(new Peer(id * 100 + store, store, Peer.Role.VOTER));
    }
    return new Region(id, new KeyRange(Key.of(start), Key.of(end)), epoch, peers);
  }

  private static LocalPeerState peer(Region region, List<Long> mergedSources) {
    return new LocalPeerState(LocalPeerState.Phase.NORMAL, region, 1, null, mergedSources);
  }

  private static CommitMerge commit(Region source) {
    var tail =
        List.of(
            new Entry(7, 101, EntryKind.NORMAL, new byte[] {1, 2}),
            new Entry(8, 102, EntryKind.NORMAL, new byte[0]));
    return new CommitMerge(TARGET.epoch(), source, 100, 6, tail);
  }

  @Test
  void mergeCommandsRoundTrip() {
    assertThat(LogEntryCodec.decode(LogEntryCodec.prepareMerge(PREPARE)))
        .isEqualTo(new LogEntryCodec.Decoded.PreparesMerge(PREPARE));
    assertThat(LogEntryCodec.decode(LogEntryCodec.commitMerge(commit(SOURCE))))
        .isEqualTo(new LogEntryCodec.Decoded.CommitsMerge(commit(SOURCE)));
    var rollback = new RollbackMerge(102);
    assertThat(LogEntryCodec.decode(LogEntryCodec.rollbackMerge(rollback)))
        .isEqualTo(new LogEntryCodec.Decoded.RollsBackMerge(rollback));
  }

  @Test
  void prepareMergeStopsTheSource() {
    var merging = PREPARE.apply(SOURCE_PEER, 102);
    assertThat(merging.phase()).isEqualTo(LocalPeerState.Phase.MERGING);
    assertThat(merging.region().epoch()).isEqualTo(new Epoch(5, 8));
    assertThat(merging.merge()).isEqualTo(new MergeState(TARGET, 100, 102));
    assertThat(PREPARE.isApplicable(SOURCE_PEER)).isTrue();
    assertThat(PREPARE.isApplicable(merging)).isFalse();
  }

  @Test
  void commitMergeCoversBothRangesAndRecordsTheSource() {
    var merging = PREPARE.apply(SOURCE_PEER, 102);
    var grown = commit(merging.region()).apply(TARGET_PEER, merging);
    assertThat(grown.region().range()).isEqualTo(new KeyRange(Key.of("b"), Key.of("y")));
    assertThat(grown.region().epoch()).isEqualTo(new Epoch(3, 10));
    assertThat(grown.mergedSources()).containsExactly(2L, 1L, 5L);
    assertThat(commit(merging.region()).isApplicable(grown)).isFalse();
  }

  @Test
  void theTargetMayLieBeforeTheSource() {
    var before = region(7, "", "b", new Epoch(1, 1), 10, 20);
    var commit = new CommitMerge(before.epoch(), SOURCE, 100, 6, commit(SOURCE).tail());
    var grown = commit.apply(peer(before, List.of()), SOURCE_PEER);
    assertThat(grown.region().range()).isEqualTo(new KeyRange(Key.EMPTY, Key.of("m")));
    assertThat(grown.region().epoch()).isEqualTo(new Epoch(1, 8));
  }

  @Test
  void rollbackResumesServiceWithANewVersion() {
    var merging = PREPARE.apply(SOURCE_PEER, 102);
    assertThat(new RollbackMerge(101).isApplicable(merging)).isFalse();
    assertThat(new RollbackMerge(102).isApplicable(merging)).isTrue();
    var back = new RollbackMerge(102).apply(merging);
    assertThat(back.phase()).isEqualTo(LocalPeerState.Phase.NORMAL);
    assertThat(back.merge()).isNull();
    assertThat(back.region().epoch()).isEqualTo(new Epoch(5, 9));
    assertThat(new RollbackMerge(102).isApplicable(back)).isFalse();
  }

  @Test
  void onlyAdjacentRegionsOnTheSameStoresMerge() {
    assertThat(PrepareMerge.validate(SOURCE, TARGET)).isNull();
    assertThat(PrepareMerge.validate(TARGET, SOURCE)).isNull();
    assertThat(PrepareMerge.validate(SOURCE, SOURCE)).contains("into itself");
    var apart = region(6, "n", "y", TARGET.epoch(), 10, 20);
    assertThat(PrepareMerge.validate(SOURCE, apart)).contains("not adjacent");
    var elsewhere = region(6, "m", "y", TARGET.epoch(), 10, 30);
    assertThat(PrepareMerge.validate(SOURCE, elsewhere)).contains("is on stores [10, 20]");
    var joint =
        new Region(
            6,
            TARGET.range(),
            TARGET.epoch(),
            List.of(TARGET.peers().getFirst(), TARGET.peers().get(1).as(Peer.Role.DEMOTING_VOTER)));
    assertThat(PrepareMerge.validate(SOURCE, joint)).contains("joint configuration");
  }

  @Test
  void unboundedRangesAreAdjacentOnOneSideOnly() {
    var first = region(1, "", "m", new Epoch(1, 1), 10);
    var last = region(2, "m", "", new Epoch(1, 1), 10);
    assertThat(PrepareMerge.validate(first, last)).isNull();
    var whole = region(3, "", "", new Epoch(1, 1), 10);
    assertThat(PrepareMerge.validate(whole, last)).contains("not adjacent");
  }

  @Test
  void theListOfMergedSourcesIsBounded() {
    var ids = new ArrayList<Long>();
    for (long id = 1; id <= LocalPeerState.MERGED_SOURCES_MAX + 5; id++) {
      ids.add(id);
    }
    assertThat(peer(SOURCE, ids).mergedSources())
        .hasSize(LocalPeerState.MERGED_SOURCES_MAX)
        .startsWith(6L);
  }
}
