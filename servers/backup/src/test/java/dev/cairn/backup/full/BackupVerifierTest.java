package dev.cairn.backup.full;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.backup.format.BackupRecord;
import dev.cairn.backup.format.FullManifest;
import dev.cairn.backup.format.FullManifest.Segment;
import dev.cairn.backup.format.JsonFile;
import dev.cairn.backup.format.Position;
import dev.cairn.backup.format.RecordBatch;
import dev.cairn.backup.format.RecordFile;
import dev.cairn.backup.storage.MemoryStorage;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.RawFormat;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

final class BackupVerifierTest {
  private static final Position POSITION = Position.ofSnapshot(1, 10);
  private static final long BACKUP_TS = 100;

  private final MemoryStorage storage = new MemoryStorage();

  private static KeyRange range(String start, String end) {
    return new KeyRange(Key.of(start), Key.of(end));
  }

  private static BackupRecord version(String key, long commitTs) {
    return new BackupRecord.Version(Key.of(key), commitTs, new byte[1], false);
  }

  private Segment segment(String start, String end, BackupRecord... records) {
    var batch = new RecordBatch(POSITION, BACKUP_TS, List.of(records));
    var file = RecordFile.write(storage, "data/" + start + "-" + end, List.of(batch));
    return new Segment(range(start, end), POSITION, 0, List.of(file), List.of());
  }

  private List<String> verify(Segment... segments) {
    JsonFile.write(
        storage,
        FullManifest.NAME,
        new FullManifest(1, RawFormat.V1, BACKUP_TS, 200, List.of(), List.of(segments), List.of()));
    return new BackupVerifier(storage).verify(_ -> {});
  }

  @Test
  void segmentsMustCoverTheKeySpaceExactlyOnce() {
    assertThat(verify(segment("", "m", version("a", 100)), segment("m", ""))).isEmpty();
    assertThat(verify()).singleElement().asString().contains("no segment covers");
    assertThat(verify(segment("", "c"), segment("m", "t"))).hasSize(2);
    assertThat(verify(segment("", "n"), segment("m", ""))).first().asString().contains("overlaps");
    assertThat(verify(segment("m", ""), segment("", "n"))).first().asString().contains("overlaps");
    assertThat(verify(segment("m", ""), segment("", "m"))).first().asString().contains("key order");
  }

  @Test
  void reportsEveryDamagedFile() {
    var segments = new Segment[] {segment("", "c"), segment("c", "m"), segment("m", "")};
    storage.delete("data/-c");
    storage.write("data/c-m", Arrays.copyOf(storage.read("data/c-m"), 25));
    segment("m", "", version("x", 1));
    assertThat(verify(segments))
        .satisfiesExactly(
            problem -> assertThat(problem).contains("missing"),
            problem -> assertThat(problem).contains("truncated"),
            problem -> assertThat(problem).contains("another backup"));
  }

  @Test
  void reportsRecordsThatDoNotBelong() {
    var raw = new BackupRecord.Raw(ColumnFamily.DEFAULT, Key.of("u"), new byte[1]);
    assertThat(
            verify(
                segment("", "c", version("c", 1)),
                segment("c", "m", version("d", 101)),
                segment("m", "t", version("n", 2), version("n", 1)),
                segment("t", "", raw)))
        .satisfiesExactly(
            problem -> assertThat(problem).contains("outside its segment"),
            problem -> assertThat(problem).contains("newer than the backup"),
            problem -> assertThat(problem).contains("twice"),
            problem -> assertThat(problem).contains("1 raw pairs"));
  }
}
