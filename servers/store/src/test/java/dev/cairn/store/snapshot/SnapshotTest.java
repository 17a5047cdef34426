package dev.cairn.store.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.env.Disk;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Engine;
import dev.cairn.engine.ForwardingEngine;
import dev.cairn.engine.memory.MemoryEngine;
import dev.cairn.engine.memory.MemoryOptions;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.GcSafePoints;
import dev.cairn.engine.replicated.Receipt;
import dev.cairn.engine.replicated.Region;
import dev.cairn.engine.rocks.RocksEngine;
import dev.cairn.engine.rocks.RocksOptions;
import dev.cairn.multiraft.transport.ReceivedSnapshot;
import dev.cairn.store.lifecycle.PeerRemoval;
import dev.cairn.store.region.DataKeys;
import dev.cairn.store.region.DataReads;
import dev.cairn.store.region.LocalPeerState;
import dev.cairn.store.region.LocalPeerState.Phase;
import dev.cairn.store.region.LocalStateStorage;
import dev.cairn.store.region.RaftConfigurationMapper;
import dev.cairn.store.region.StoredReceipts;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import kvproto.raft_serverpb.RaftSnapshotData;
import kvproto.raft_serverpb.SnapshotCFFile;
import kvproto.raft_serverpb.SnapshotMeta;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class SnapshotTest {
  private static final long SMALL = 8 << 20;

  private final Disk disk = SystemEnv.create().disk();

  @TempDir
  @SuppressWarnings("NullAway.Init")
  private Path directory;

  enum Kind {
    MEMORY,
    ROCKS
  }

  private Engine open(Kind kind, String name) {
    return switch (kind) {
      case MEMORY -> new MemoryEngine(disk, MemoryOptions.WITHOUT_WAL);
      case ROCKS ->
          RocksEngine.open(directory.resolve(name), new RocksOptions(false, SMALL, SMALL, 512, 2));
    };
  }

  private SnapshotBuilder.Built build(Engine source, Path to) throws IOException {
    return new SnapshotBuilder(source, disk).build(1, to).orElseThrow();
  }

  private void install(Engine target, SnapshotHeader header, Path received) throws IOException {
    new SnapshotInstaller(target, disk, directory.resolve("apply"))
        .install(
            List.of(
                new SnapshotInstaller.Installation(
                    header,
                    SnapshotFixture.AFTER,
                    SnapshotFixture.PEER,
                    replaced(SnapshotFixture.OLD),
                    received)));
  }

  private static SnapshotInstaller.Replaced replaced(@Nullable Region old) {
    return new SnapshotInstaller.Replaced(old, List.of());
  }

  private static void assertIsNew(Engine engine) {
    assertThat(LocalStateStorage.peer(engine, 1))
        .contains(new LocalPeerState(Phase.NORMAL, SnapshotFixture.NEW, SnapshotFixture.PEER));
    assertThat(LocalStateStorage.applied(engine, 1)).isEqualTo(SnapshotFixture.AFTER);
    assertThat(SnapshotFixture.of(engine))
        .isEqualTo(SnapshotFixture.withNeighbour(SnapshotFixture.NEW_DATA));
  }

  @ParameterizedTest
  @EnumSource(Kind.class)
  void aSnapshotBuiltOnOneEngineAppliesOnAnother(Kind kind) throws IOException {
    try (var source = open(kind, "source");
        var target = open(kind, "target")) {
      SnapshotFixture.put(
          source,
          SnapshotFixture.withNeighbour(SnapshotFixture.NEW_DATA),
          Phase.NORMAL,
          SnapshotFixture.NEW);
      var received = directory.resolve("received");
      var built = build(source, received);
      assertThat(built.meta().index()).isEqualTo(SnapshotFixture.AFTER.index());
      assertThat(built.meta().term()).isEqualTo(SnapshotFixture.AFTER.term());
      assertThat(built.meta().configuration())
          .isEqualTo(RaftConfigurationMapper.of(SnapshotFixture.NEW));
      assertThat(built.files().fileCount()).isEqualTo(3);
      var header = SnapshotHeader.decode(built.files().header());
      assertThat(header.region()).isEqualTo(SnapshotFixture.NEW);

      SnapshotFixture.put(target, SnapshotFixture.AROUND, Phase.NORMAL, SnapshotFixture.NEIGHBOUR);
      SnapshotFixture.put(target, SnapshotFixture.OLD_DATA, Phase.NORMAL, SnapshotFixture.OLD);
      install(target, header, received);
      assertIsNew(target);
      assertThat(LocalStateStorage.appliedDurably(target, 1)).isEqualTo(SnapshotFixture.AFTER);
      assertThat(disk.list(directory.resolve("apply"))).isEmpty();
      assertThat(received).doesNotExist();
    }
  }

  @ParameterizedTest
  @EnumSource(Kind.class)
  void dataDeletedDuringTheBuildIsStillIncluded(Kind kind) throws IOException {
    try (var first = open(kind, "first");
        var source = open(kind, "source");
        var target = open(kind, "target")) {
      SnapshotFixture.put(
          first,
          SnapshotFixture.withNeighbour(SnapshotFixture.NEW_DATA),
          Phase.NORMAL,
          SnapshotFixture.NEW);
      ingest(source, build(first, directory.resolve("files")), directory.resolve("files"));
      SnapshotFixture.put(source, SnapshotFixture.AROUND, Phase.NORMAL, SnapshotFixture.NEW);
      Runnable removal =
          () ->
              PeerRemoval.remove(
                  source,
                  List.of(new PeerRemoval.Target(SnapshotFixture.NEW, SnapshotFixture.PEER, true)));
      var received = directory.resolve("received");
      var built = build(runningBeforeFirstFile(removal, source), received);
      assertThat(LocalStateStorage.peer(source, 1).orElseThrow().phase())
          .isEqualTo(Phase.TOMBSTONE);

      SnapshotFixture.put(target, SnapshotFixture.AROUND, Phase.NORMAL, SnapshotFixture.NEIGHBOUR);
      install(target, SnapshotHeader.decode(built.files().header()), received);
      assertIsNew(target);
    }
  }

  @Test
  void nothingIsBuiltIfAPartWasSplitOffAndRemovedBeforeTheCursorsOpened() throws IOException {
    try (var source = open(Kind.MEMORY, "source")) {
      var whole = SnapshotFixture.NEW;
      SnapshotFixture.put(
          source, SnapshotFixture.withNeighbour(SnapshotFixture.NEW_DATA), Phase.NORMAL, whole);
      source.flush();
      var epoch = new Epoch(whole.epoch().confVer(), whole.epoch().version() + 1);
      var rest = new Region(whole.id(), whole.range(), epoch, whole.peers());
      InvocationHandler splitsAfterSnapshot =
          (_, method, arguments) -> {
            var result = method.invoke(source, arguments);
            if (method.getName().equals("snapshot")) {
              SnapshotFixture.put(source, SnapshotFixture.AROUND, Phase.NORMAL, rest);
              source.deleteFilesIn(ColumnFamily.DEFAULT, DataKeys.encode(whole.range()));
            }
            return result;
          };
      var splitting =
          (Engine)
              Proxy.newProxyInstance(
                  Engine.class.getClassLoader(),
                  new Class<?>[] {Engine.class},
                  splitsAfterSnapshot);
      assertThat(new SnapshotBuilder(splitting, disk).build(1, directory.resolve("to"))).isEmpty();
    }
  }

  /// Ingested files land in a level where whole files can be dropped.
  private static void ingest(Engine engine, SnapshotBuilder.Built built, Path files) {
    var families = SnapshotHeader.decode(built.files().header()).files();
    for (int place = 0; place < families.size(); place++) {
      var file = ReceivedSnapshot.fileIn(files, place);
      engine.ingest(families.get(place).family(), List.of(file));
    }
  }

  private static Engine runningBeforeFirstFile(Runnable action, Engine engine) {
    var done = new AtomicBoolean();
    return (Engine)
        Proxy.newProxyInstance(
            Engine.class.getClassLoader(),
            new Class<?>[] {Engine.class},
            (_, method, arguments) -> {
              if (method.getName().equals("sstWriter") && done.compareAndSet(false, true)) {
                action.run();
              }
              return method.invoke(engine, arguments);
            });
  }

  /// The process exits between two steps, and all writes so far survive.
  @Test
  void rocksdbResumesFromTheMarkerAfterEveryStep() throws IOException {
    var fuse = new CrashInjector();
    boolean lived = false;
    int resumed = 0;
    for (int step = 1; !lived; step++) {
      var received = directory.resolve("received-" + step);
      SnapshotHeader header;
      try (var source = open(Kind.ROCKS, "source-" + step)) {
        SnapshotFixture.put(
            source,
            SnapshotFixture.withNeighbour(SnapshotFixture.NEW_DATA),
            Phase.NORMAL,
            SnapshotFixture.NEW);
        header = SnapshotHeader.decode(build(source, received).files().header());
      }
      try (var target = open(Kind.ROCKS, "target-" + step)) {
        SnapshotFixture.put(
            target, SnapshotFixture.AROUND, Phase.NORMAL, SnapshotFixture.NEIGHBOUR);
        SnapshotFixture.put(target, SnapshotFixture.OLD_DATA, Phase.NORMAL, SnapshotFixture.OLD);
        fuse.arm(step, false);
        install(new CrashInjectingEngine(target, fuse), header, received);
        lived = true;
      } catch (CrashInjector.SimulatedCrash _) {
        // Restart.
      }
      try (var target = open(Kind.ROCKS, "target-" + step)) {
        var state = LocalStateStorage.peer(target, 1).orElseThrow();
        if (state.phase() == Phase.APPLYING) {
          new SnapshotInstaller(target, disk, directory.resolve("apply")).resume(state);
          resumed++;
        }
        if (state.region().equals(SnapshotFixture.OLD)) {
          assertThat(SnapshotFixture.of(target))
              .isEqualTo(SnapshotFixture.withNeighbour(SnapshotFixture.OLD_DATA));
        } else {
          assertIsNew(target);
        }
      }
    }
    assertThat(resumed).isGreaterThan(5);
  }

  /// A removed peer's data may still exist when the Region returns to the store.
  @ParameterizedTest
  @EnumSource(Kind.class)
  void leftoverDataInTheRangeIsDeletedEvenOutsideTheOldRegion(Kind kind) throws IOException {
    try (var source = open(kind, "source");
        var target = open(kind, "target")) {
      SnapshotFixture.put(source, SnapshotFixture.NEW_DATA, Phase.NORMAL, SnapshotFixture.NEW);
      var received = directory.resolve("received");
      var header = SnapshotHeader.decode(build(source, received).files().header());
      SnapshotFixture.put(target, SnapshotFixture.REMAINS, Phase.NORMAL, SnapshotFixture.NEIGHBOUR);
      SnapshotFixture.put(target, SnapshotFixture.AROUND, Phase.NORMAL, SnapshotFixture.NEIGHBOUR);
      new SnapshotInstaller(target, disk, directory.resolve("apply"))
          .install(
              List.of(
                  new SnapshotInstaller.Installation(
                      header,
                      SnapshotFixture.AFTER,
                      SnapshotFixture.PEER,
                      replaced(null),
                      received)));
      assertIsNew(target);
    }
  }

  @Test
  void anEmptyRegionIsASnapshotWithoutFiles() throws IOException {
    try (var source = open(Kind.MEMORY, "source");
        var target = open(Kind.MEMORY, "target")) {
      SnapshotFixture.put(source, SnapshotFixture.AROUND, Phase.NORMAL, SnapshotFixture.NEW);
      var received = directory.resolve("received");
      var built = build(source, received);
      assertThat(built.files().fileCount()).isZero();
      SnapshotFixture.put(
          target,
          SnapshotFixture.withNeighbour(SnapshotFixture.OLD_DATA),
          Phase.NORMAL,
          SnapshotFixture.OLD);
      install(target, SnapshotHeader.decode(built.files().header()), received);
      assertThat(SnapshotFixture.of(target))
          .isEqualTo(SnapshotFixture.withNeighbour(new TreeMap<>()));
      assertThat(LocalStateStorage.applied(target, 1)).isEqualTo(SnapshotFixture.AFTER);
    }
  }

  @Test
  void noSnapshotIsBuiltOfAnIncompleteRegion() throws IOException {
    try (var source = open(Kind.MEMORY, "source")) {
      var builder = new SnapshotBuilder(source, disk);
      assertThat(builder.build(1, directory.resolve("none"))).isEmpty();
      for (var phase : List.of(Phase.APPLYING, Phase.TOMBSTONE)) {
        SnapshotFixture.put(source, SnapshotFixture.NEW_DATA, phase, SnapshotFixture.NEW);
        assertThat(builder.build(1, directory.resolve("none"))).isEmpty();
      }
      assertThat(directory.resolve("none")).doesNotExist();
    }
  }

  enum Damage {
    FLIPPED,
    CUT,
    LONGER,
    MISSING
  }

  @ParameterizedTest
  @EnumSource(Damage.class)
  void aCorruptFileIsRejectedBeforeAnyChange(Damage damage) throws IOException {
    try (var source = open(Kind.MEMORY, "source");
        var target = open(Kind.MEMORY, "target")) {
      SnapshotFixture.put(source, SnapshotFixture.NEW_DATA, Phase.NORMAL, SnapshotFixture.NEW);
      var received = directory.resolve("received");
      var header = SnapshotHeader.decode(build(source, received).files().header());
      SnapshotFixture.put(
          target,
          SnapshotFixture.withNeighbour(SnapshotFixture.OLD_DATA),
          Phase.NORMAL,
          SnapshotFixture.OLD);
      damage(ReceivedSnapshot.fileIn(received, 2), damage);

      assertThatThrownBy(() -> install(target, header, received))
          .isInstanceOfAny(CairnException.class, IOException.class)
          .hasMessageContaining("data-2.sst");
      assertThat(SnapshotFixture.of(target))
          .isEqualTo(SnapshotFixture.withNeighbour(SnapshotFixture.OLD_DATA));
      assertThat(LocalStateStorage.peer(target, 1))
          .contains(new LocalPeerState(Phase.NORMAL, SnapshotFixture.OLD, SnapshotFixture.PEER));
      assertThat(LocalStateStorage.applied(target, 1)).isEqualTo(SnapshotFixture.BEFORE);
      assertThat(disk.list(directory.resolve("apply"))).isEmpty();
    }
  }

  private void damage(Path path, Damage damage) throws IOException {
    try (var file = disk.openForWrite(path)) {
      switch (damage) {
        case FLIPPED -> {
          var one = ByteBuffer.allocate(1);
          file.read(one, file.size() / 2);
          one.put(0, (byte) (one.get(0) ^ 1));
          file.write(one.flip(), file.size() / 2);
        }
        case CUT -> file.truncate(file.size() - 1);
        case LONGER -> file.write(ByteBuffer.allocate(1), file.size());
        case MISSING -> Files.delete(path);
      }
    }
  }

  @Test
  void aHeaderRoundTrips() {
    var files =
        List.of(
            new SnapshotHeader.FileInfo(ColumnFamily.DEFAULT, 1L << 40, -1),
            new SnapshotHeader.FileInfo(ColumnFamily.DEFAULT, 0, 0),
            new SnapshotHeader.FileInfo(ColumnFamily.LOCK, 7, Integer.MIN_VALUE),
            new SnapshotHeader.FileInfo(ColumnFamily.WRITE, 9, Integer.MAX_VALUE));
    var header = new SnapshotHeader(SnapshotFixture.NEW, List.of(), files, GcSafePoints.of(7));
    assertThat(SnapshotHeader.decode(header.encode())).isEqualTo(header);
  }

  @Test
  void anInvalidHeaderIsRejected() {
    var raft =
        RaftSnapshotData.newBuilder()
            .setMeta(
                SnapshotMeta.newBuilder().addCfFiles(SnapshotCFFile.newBuilder().setCf("other")))
            .build();
    for (byte[] bytes : new byte[][] {{1, 2, 3}, raft.toByteArray()}) {
      assertThatThrownBy(() -> SnapshotHeader.decode(bytes))
          .isInstanceOfSatisfying(
              CairnException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.REQUEST_FAILED));
    }
  }

  @Test
  void aNewerFormatIsRejectedWithItsVersion() {
    byte[] header = RaftSnapshotData.newBuilder().setVersion(99).build().toByteArray();
    assertThatThrownBy(() -> SnapshotHeader.decode(header)).hasMessageContaining("format level 99");
  }

  @ParameterizedTest
  @EnumSource(Kind.class)
  void receiptsMoveWithTheirRegionAndOutliveOneRotation(Kind kind) throws IOException {
    try (var source = open(kind, "source");
        var target = open(kind, "target")) {
      var inside = Receipt.keyOf(SnapshotFixture.NEW.range().start(), new byte[] {-1});
      var outside = Receipt.keyOf(SnapshotFixture.NEW.range().end(), new byte[] {0});
      try (var batch = source.batch()) {
        LocalStateStorage.putPeer(
            batch, new LocalPeerState(Phase.NORMAL, SnapshotFixture.NEW, SnapshotFixture.PEER));
        LocalStateStorage.putApplied(batch, 1, SnapshotFixture.AFTER);
        StoredReceipts.stage(List.of(new Receipt(outside, new byte[0])), source, batch);
        source.write(batch);
        // The source now writes to the slot that the target clears next.
        StoredReceipts.rotate(source);
        StoredReceipts.stage(List.of(new Receipt(inside, new byte[] {7})), source, batch);
        source.write(batch);
      }
      var sent = directory.resolve("sent");
      install(target, SnapshotHeader.decode(build(source, sent).files().header()), sent);
      var data = new DataReads(target);
      assertThat(Receipt.find(data, outside)).isNull();
      StoredReceipts.rotate(target);
      assertThat(Receipt.find(data, inside)).containsExactly(7);
      StoredReceipts.rotate(target);
      assertThat(Receipt.find(data, inside)).isNull();
    }
  }

  @Test
  void snapshotsThatAreInstalledTogetherShareTwoFlushes() throws IOException {
    try (var source = open(Kind.MEMORY, "source");
        var target = open(Kind.MEMORY, "target")) {
      var batch = new ArrayList<SnapshotInstaller.Installation>();
      for (var region : List.of(SnapshotFixture.NEW, SnapshotFixture.NEIGHBOUR)) {
        var pair = Map.of("write/" + region.range().start(), "value");
        SnapshotFixture.put(source, new TreeMap<>(pair), Phase.NORMAL, region);
        var received = directory.resolve("received" + region.id());
        var built = new SnapshotBuilder(source, disk).build(region.id(), received).orElseThrow();
        batch.add(
            new SnapshotInstaller.Installation(
                SnapshotHeader.decode(built.files().header()),
                SnapshotFixture.AFTER,
                SnapshotFixture.PEER,
                replaced(null),
                received));
      }
      var flushes = new AtomicInteger();
      var counting =
          new ForwardingEngine(target) {
            @Override
            public void flush() {
              flushes.incrementAndGet();
              super.flush();
            }
          };

      new SnapshotInstaller(counting, disk, directory.resolve("apply")).install(batch);

      assertThat(flushes).hasValue(2);
      assertThat(SnapshotFixture.of(target)).containsOnlyKeys("write/d", "write/q");
      assertThat(LocalStateStorage.appliedDurably(target, 1)).isEqualTo(SnapshotFixture.AFTER);
      assertThat(LocalStateStorage.appliedDurably(target, 2)).isEqualTo(SnapshotFixture.AFTER);
    }
  }
}
