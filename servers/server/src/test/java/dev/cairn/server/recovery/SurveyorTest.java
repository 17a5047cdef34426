package dev.cairn.server.recovery;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.format.FormatLevel;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.CorruptDataException;
import dev.cairn.engine.Cursor;
import dev.cairn.engine.ForwardingEngine;
import dev.cairn.engine.WriteBatch;
import dev.cairn.engine.raftlog.LogEntry;
import dev.cairn.engine.raftlog.segment.SegmentRaftLog;
import dev.cairn.engine.raftlog.segment.SegmentRaftLogConfig;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.GcSafePoints;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import dev.cairn.engine.replicated.WriteCommand;
import dev.cairn.engine.rocks.RocksEngine;
import dev.cairn.engine.rocks.RocksOptions;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.mvcc.record.WriteRecord;
import dev.cairn.net.access.BlockFile;
import dev.cairn.net.recovery.StoreSurvey;
import dev.cairn.store.command.LogEntryCodec;
import dev.cairn.store.command.WriteCodec;
import dev.cairn.store.region.DataKeys;
import dev.cairn.store.region.LocalPeerState;
import dev.cairn.store.region.LocalStateStorage;
import dev.cairn.store.region.StoreSafePoints;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SurveyorTest {
  private static final Region REGION = region(2, KeyRange.ALL);
  private static final byte[] COMMIT = WriteRecord.of(WriteRecord.Kind.PUT, 1, null).encode();

  private final RocksEngine engine;
  private final SegmentRaftLog log;
  private final Surveyor surveyor;

  SurveyorTest(@TempDir Path root) throws IOException {
    engine = RocksEngine.open(root.resolve("db"), RocksOptions.withoutWal());
    var config = SegmentRaftLogConfig.defaults().withSegmentBytes(1 << 20);
    log = SegmentRaftLog.open(SystemEnv.create().disk(), root.resolve("raft"), config);
    surveyor = new Surveyor(engine, log, true, FormatLevel.LEVEL_2, BlockFile.Contents.NONE);
    write(batch -> LocalStateStorage.putIdent(batch, new LocalStateStorage.Ident(42, 1)));
    putPeer(LocalPeerState.Phase.NORMAL, REGION);
  }

  @AfterEach
  void close() {
    log.close();
    engine.close();
  }

  private static Region region(long id, KeyRange range) {
    return new Region(id, range, new Epoch(2, 2), List.of(new Peer(id + 1, 1, Peer.Role.VOTER)));
  }

  private static Key key(String text) {
    return StoredKeys.of(text.getBytes(ISO_8859_1));
  }

  private void write(Consumer<WriteBatch> changes) {
    try (var batch = engine.batch()) {
      changes.accept(batch);
      engine.write(batch);
    }
  }

  private void putPeer(LocalPeerState.Phase phase, Region region) {
    write(batch ->
        LocalStateStorage.putPeer(batch, new LocalPeerState(phase, region, region.id() + 1)));
  }

  private void put(ColumnFamily family, byte[] key, byte[] value) {
    write(batch -> batch.put(family, DataKeys.encode(key), value));
  }

  private void append(WriteCommand command) {
    byte[] write = WriteCodec.encode(command, REGION);
    byte[] data = LogEntryCodec.writes(2, List.of(write), write.length);
    var batch = log.batch();
    batch.append(2, List.of(new LogEntry(log.lastIndex(2) + 1, 1, (byte) 0, data)));
    log.write(batch);
  }

  private StoreSurvey survey() {
    return surveyor.survey("test");
  }

  @Test
  void theHighestTimestampIsFoundInCommitsLocksTheLogAndMemory() {
    put(ColumnFamily.WRITE, StoredKeys.version(key("a"), 10), COMMIT);
    assertThat(survey().highestTimestamp()).isEqualTo(10);
    var lock = Lock.of(Lock.Kind.PUT, Key.of("b"), 11).forUpdateTs(12).minCommitTs(20).build();
    put(ColumnFamily.LOCK, key("b").bytes(), lock.encode());
    assertThat(survey().highestTimestamp()).isEqualTo(20);
    var commit = new Mutation.Put(ColumnFamily.WRITE, StoredKeys.version(key("c"), 30), COMMIT);
    append(new WriteCommand.Mutate(List.of(commit)));
    append(new WriteCommand.Flashback(5, true));
    assertThat(survey().highestTimestamp()).isEqualTo(30);
    var memory =
        new Surveyor.Memory(kvproto.metapb.Store.getDefaultInstance(), 40, GcSafePoints.NONE);
    assertThat(surveyor.survey("test", memory, () -> false).highestTimestamp()).isEqualTo(40);
  }

  @Test
  void rawPairsAndTheLatestVersionMarkerAreNoTimestamps() {
    byte[] junk = {'?'};
    put(ColumnFamily.WRITE, junk, junk);
    put(ColumnFamily.WRITE, StoredKeys.version(key("a"), 99), junk);
    put(ColumnFamily.LOCK, key("a").bytes(), junk);
    put(ColumnFamily.WRITE, StoredKeys.version(key("b"), Long.MAX_VALUE), COMMIT);
    put(ColumnFamily.WRITE, StoredKeys.version(key("b"), -1), COMMIT);
    assertThat(survey().highestTimestamp()).isZero();
  }

  @Test
  void safePointsComeFromTheEngineAndTheLog() {
    new StoreSafePoints(engine).persist(new GcSafePoints(10, Map.of(3, 5L)));
    var deletion =
        new WriteCommand.Mutate(List.of(new Mutation.Delete(ColumnFamily.WRITE, key("a").bytes())));
    append(new WriteCommand.CollectGarbage(new GcSafePoints(20, Map.of(3, 4L)), deletion));
    assertThat(survey().safePoint()).isEqualTo(20);
    assertThat(survey().keyspaceSafePoints()).isEqualTo(Map.of(3, 5L));
  }

  @Test
  void keyspacesComeFromDataTheLogAndRegionBounds() {
    for (var raw : List.of("r\0\0\1a", "r\0\0\1b", "r\0\0\2", "r\0\0\4a")) {
      put(ColumnFamily.DEFAULT, key(raw).bytes(), COMMIT);
    }
    put(ColumnFamily.WRITE, StoredKeys.version(key("x\0\0\5a"), 1), COMMIT);
    var pending = new Mutation.Put(ColumnFamily.DEFAULT, key("r\0\0\6a").bytes(), COMMIT);
    append(new WriteCommand.Mutate(List.of(pending)));
    putPeer(LocalPeerState.Phase.NORMAL, region(10, new KeyRange(key("x\0\0\7"), key("x\0\0\10"))));
    putPeer(LocalPeerState.Phase.NORMAL, region(20, new KeyRange(key("x\0\0\10"), Key.EMPTY)));
    assertThat(survey().keyspaces()).containsExactlyInAnyOrder(1, 2, 4, 5, 6, 7);
  }

  @Test
  void aRegionInACorruptFileIsReportedAndTheOthersAreScanned() {
    putPeer(LocalPeerState.Phase.NORMAL, region(2, new KeyRange(Key.EMPTY, key("m"))));
    putPeer(LocalPeerState.Phase.NORMAL, region(10, new KeyRange(key("m"), Key.EMPTY)));
    put(ColumnFamily.WRITE, StoredKeys.version(key("n"), 10), COMMIT);
    var damaged =
        new ForwardingEngine(engine) {
          @Override
          public Cursor cursor(ColumnFamily family, KeyRange range) {
            if (range.contains(Key.of(DataKeys.encode(key("a").bytes())))) {
              throw new CorruptDataException("7.sst", "bad block", new IOException());
            }
            return super.cursor(family, range);
          }
        };
    var survey =
        new Surveyor(damaged, log, true, FormatLevel.LEVEL_2, BlockFile.Contents.NONE)
            .survey("test");
    assertThat(survey.source()).isEqualTo("test, 1 Regions in corrupt files");
    assertThat(survey.regions()).hasSize(2);
    assertThat(survey.highestTimestamp()).isEqualTo(10);
  }

  @Test
  void aDestroyedReplicaCountsForIdsButIsNoRegion() {
    putPeer(LocalPeerState.Phase.TOMBSTONE, region(900, KeyRange.ALL));
    assertThat(survey().highestId()).isEqualTo(901);
    assertThat(survey().regions()).hasSize(1);
    assertThat(survey().formerRegions()).hasSize(1);
  }
}
