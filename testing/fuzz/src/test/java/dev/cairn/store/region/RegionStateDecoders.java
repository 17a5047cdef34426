package dev.cairn.store.region;

import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Engine;
import dev.cairn.engine.WriteBatch;
import dev.cairn.fuzz.Decoder;
import dev.cairn.fuzz.Samples;
import dev.cairn.store.snapshot.SnapshotHeader;
import java.util.List;
import java.util.function.Consumer;

/// The values that a store keeps about itself and its Regions, and snapshot headers.
public final class RegionStateDecoders {
  private static final long REGION = Samples.REGION.id();

  private RegionStateDecoders() {}

  public static List<Decoder> all() {
    var state =
        new LocalPeerState(
            LocalPeerState.Phase.MERGING,
            Samples.REGION,
            5,
            new MergeState(Samples.REGION, 10, 11),
            List.of(8L));
    var header =
        new SnapshotHeader(
            Samples.REGION,
            List.of(8L),
            List.of(new SnapshotHeader.FileInfo(ColumnFamily.WRITE, 1_000, 42)),
            Samples.SAFE_POINTS);
    return List.of(
        new Decoder("snapshot-header", List.of(header.encode()), SnapshotHeader::decode),
        stored(
            "region-state",
            LocalKeys.regionState(REGION),
            batch -> LocalStateStorage.putPeer(batch, state),
            LocalStateStorage::allPeers),
        stored(
            "apply-state",
            LocalKeys.applyState(REGION),
            batch -> LocalStateStorage.putApplied(batch, REGION, ApplyState.INITIAL),
            engine -> LocalStateStorage.applied(engine, REGION)),
        stored(
            "store-ident",
            LocalKeys.STORE_IDENT,
            batch -> LocalStateStorage.putIdent(batch, new LocalStateStorage.Ident(1, 2)),
            LocalStateStorage::ident),
        stored(
            "safe-points",
            LocalKeys.GC_SAFE_POINTS,
            batch ->
                batch.put(
                    ColumnFamily.RAFT, LocalKeys.GC_SAFE_POINTS, Samples.SAFE_POINTS.encode()),
            StoreSafePoints::read));
  }

  private static Decoder stored(
      String name, byte[] key, Consumer<WriteBatch> sample, Consumer<Engine> read) {
    try (var source = engineWith(sample)) {
      return new Decoder(
          name,
          List.of(source.get(ColumnFamily.RAFT, key)),
          input -> {
            try (var engine = engineWith(batch -> batch.put(ColumnFamily.RAFT, key, input))) {
              read.accept(engine);
            }
          });
    }
  }

  private static Engine engineWith(Consumer<WriteBatch> write) {
    var engine = Samples.engine();
    try (var batch = engine.batch()) {
      write.accept(batch);
      engine.write(batch);
    }
    return engine;
  }
}
