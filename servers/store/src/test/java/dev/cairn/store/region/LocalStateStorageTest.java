package dev.cairn.store.region;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.WriteBatch;
import dev.cairn.engine.memory.MemoryEngine;
import dev.cairn.engine.memory.MemoryOptions;
import dev.cairn.engine.metapb.RegionCodec;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import dev.cairn.store.region.LocalPeerState.Phase;
import dev.cairn.store.region.LocalStateStorage.Ident;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import kvproto.raft_serverpb.RegionLocalState;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class LocalStateStorageTest {
  @AutoClose
  private final MemoryEngine engine =
      new MemoryEngine(SystemEnv.create().disk(), MemoryOptions.WITHOUT_WAL);

  private void write(Consumer<WriteBatch> changes) {
    try (var batch = engine.batch()) {
      changes.accept(batch);
      engine.write(batch);
    }
  }

  private static Region region(long id) {
    var random = new Random(id);
    var peers = new ArrayList<Peer>();
    for (var role : Peer.Role.values()) {
      peers.add(new Peer(random.nextLong(), random.nextLong(), role));
    }
    var bytes = new byte[3];
    random.nextBytes(bytes);
    return new Region(
        id,
        new KeyRange(Key.of(bytes), id % 2 == 0 ? Key.EMPTY : Key.of(bytes).next()),
        new Epoch(random.nextLong(), random.nextLong()),
        peers,
        id % 3);
  }

  @Test
  void theStoreIdentIsAbsentUntilWritten() {
    assertThat(LocalStateStorage.ident(engine)).isEmpty();
    write(batch -> LocalStateStorage.putIdent(batch, new Ident(Long.MAX_VALUE, 3)));
    assertThat(LocalStateStorage.ident(engine)).contains(new Ident(Long.MAX_VALUE, 3));
    assertThat(LocalStateStorage.allPeers(engine)).isEmpty();
  }

  @Test
  void peerStateRoundTripsInEveryPhaseEvenForARemovedPeer() {
    assertThat(LocalStateStorage.peer(engine, 7)).isEmpty();
    for (var phase : Phase.values()) {
      var state = new LocalPeerState(phase, region(7), 99);
      write(batch -> LocalStateStorage.putPeer(batch, state));
      assertThat(LocalStateStorage.peer(engine, 7)).contains(state);
    }
  }

  @Test
  void statesAreListedByIdAndApplyStatesAreNotAmongThem() {
    var expected = new ArrayList<LocalPeerState>();
    for (long id : new long[] {1, 2, 255, 256, 1L << 33, Long.MAX_VALUE}) {
      expected.add(new LocalPeerState(Phase.NORMAL, region(id), id + 1));
    }
    for (var state : expected.reversed()) {
      write(batch -> {
        LocalStateStorage.putPeer(batch, state);
        LocalStateStorage.putApplied(batch, state.region().id(), new ApplyState(8, 6));
        LocalStateStorage.putIdent(batch, new Ident(1, 2));
      });
    }
    assertThat(LocalStateStorage.allPeers(engine)).isEqualTo(expected);
  }

  @Test
  void theDurableApplyStateLagsUntilAFlush() {
    assertThat(LocalStateStorage.applied(engine, 7)).isEqualTo(ApplyState.NONE);
    write(batch -> LocalStateStorage.putApplied(batch, 7, ApplyState.INITIAL));
    engine.flush();
    write(batch -> LocalStateStorage.putApplied(batch, 7, new ApplyState(9, 6)));
    assertThat(LocalStateStorage.applied(engine, 7)).isEqualTo(new ApplyState(9, 6));
    assertThat(LocalStateStorage.appliedDurably(engine, 7)).isEqualTo(ApplyState.INITIAL);
    engine.flush();
    assertThat(LocalStateStorage.appliedDurably(engine, 7)).isEqualTo(new ApplyState(9, 6));
    assertThat(LocalStateStorage.applied(engine, 8)).isEqualTo(ApplyState.NONE);
  }

  @Test
  void theSnapshotPositionSurvivesLaterApplies() {
    assertThat(LocalStateStorage.restoredAt(engine, 7)).isEqualTo(ApplyState.NONE);
    write(batch -> LocalStateStorage.putRestored(batch, 7, new ApplyState(9, 6)));
    assertThat(LocalStateStorage.applied(engine, 7)).isEqualTo(new ApplyState(9, 6));
    write(batch -> LocalStateStorage.putApplied(batch, 7, new ApplyState(10, 6)));
    assertThat(LocalStateStorage.restoredAt(engine, 7)).isEqualTo(new ApplyState(9, 6));
    write(batch -> LocalStateStorage.deleteApplied(batch, 7));
    assertThat(LocalStateStorage.restoredAt(engine, 7)).isEqualTo(ApplyState.NONE);
  }

  @Test
  void deletionAffectsOnlyTheGivenRegion() {
    for (long id : new long[] {7, 8}) {
      write(batch -> {
        LocalStateStorage.putPeer(batch, new LocalPeerState(Phase.NORMAL, region(id), 1));
        LocalStateStorage.putApplied(batch, id, new ApplyState(9, 6));
      });
    }
    write(batch -> LocalStateStorage.deleteApplied(batch, 7));
    assertThat(LocalStateStorage.applied(engine, 7)).isEqualTo(ApplyState.NONE);
    assertThat(LocalStateStorage.peer(engine, 7)).isPresent();
    write(batch -> LocalStateStorage.deletePeer(batch, 7));
    assertThat(LocalStateStorage.peer(engine, 7)).isEmpty();
    assertThat(LocalStateStorage.allPeers(engine)).hasSize(1);
    assertThat(LocalStateStorage.applied(engine, 8)).isEqualTo(new ApplyState(9, 6));
  }

  @Test
  void aValueThatDoesNotParseIsCorruption() {
    write(batch -> {
      batch.put(ColumnFamily.RAFT, LocalKeys.STORE_IDENT, new byte[] {1, 2, 3});
      batch.put(ColumnFamily.RAFT, LocalKeys.regionState(7), new byte[] {1, 2, 3});
    });
    assertCode(() -> LocalStateStorage.ident(engine), ErrorCode.FILE_CORRUPT);
    assertCode(() -> LocalStateStorage.peer(engine, 7), ErrorCode.FILE_CORRUPT);
    assertCode(() -> LocalStateStorage.allPeers(engine), ErrorCode.FILE_CORRUPT);
  }

  @Test
  void aStateFromANewerVersionIsRejected() {
    var merging =
        RegionLocalState.newBuilder()
            .setState(kvproto.raft_serverpb.PeerState.Unavailable)
            .setRegion(RegionCodec.toProto(region(7)))
            .build();
    write(batch -> batch.put(ColumnFamily.RAFT, LocalKeys.regionState(7), merging.toByteArray()));
    assertCode(() -> LocalStateStorage.peer(engine, 7), ErrorCode.DATA_VERSION_UNKNOWN);
  }

  private static void assertCode(Runnable reads, ErrorCode code) {
    assertThatThrownBy(reads::run)
        .isInstanceOfSatisfying(CairnException.class, e -> assertThat(e.code()).isEqualTo(code));
  }

  @Test
  void aRegionRoundTripsThroughMetapb() {
    for (long id = 1; id < 50; id++) {
      assertThat(RegionCodec.fromProto(RegionCodec.toProto(region(id)))).isEqualTo(region(id));
    }
    var empty = new Region(1, KeyRange.ALL, new Epoch(0, 0), List.of());
    assertThat(RegionCodec.fromProto(RegionCodec.toProto(empty))).isEqualTo(empty);
  }
}
