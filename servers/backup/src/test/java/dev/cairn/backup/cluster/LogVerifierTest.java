package dev.cairn.backup.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.backup.format.FlushManifest;
import dev.cairn.backup.format.JsonFile;
import dev.cairn.backup.format.LogHeader;
import dev.cairn.backup.format.RecordFile;
import dev.cairn.backup.restore.LogBackupIndex;
import dev.cairn.backup.storage.MemoryStorage;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.RawFormat;
import java.util.List;
import kvproto.cairnpb.LogVerification;
import org.junit.jupiter.api.Test;

final class LogVerifierTest {
  private final MemoryStorage log = new MemoryStorage();
  private LogVerification state = LogVerification.getDefaultInstance();

  LogVerifierTest() {
    JsonFile.write(log, LogHeader.NAME, new LogHeader(7, RawFormat.V1, "task", 1, 0));
    List.of(10, 20, 30).forEach(this::flush);
  }

  private void flush(long ts) {
    var file = RecordFile.write(log, "log/data/1/" + ts, List.of());
    var reached = new FlushManifest.Checkpoint(KeyRange.ALL, ts);
    var flush = new FlushManifest(1, 1, ts, ts, List.of(file), List.of(), List.of(reached), "", 0);
    JsonFile.write(log, flush.objectName(), flush);
  }

  private void damage(long ts) {
    log.write("log/data/1/" + ts, new byte[40]);
  }

  /// Returns the last loss.
  private long run(long rereadBytes) {
    var verifier = new LogVerifier(log, LogBackupIndex.read(log), () -> {});
    state = verifier.advance(state, rereadBytes);
    return verifier.lastLoss(state);
  }

  @Test
  void newFilesAreAlwaysReadAndTheirDamageIsRemembered() {
    assertThat(run(0)).isZero();
    flush(40);
    damage(40);

    assertThat(List.of(run(0), run(0))).containsExactly(40L, 40L);
  }

  @Test
  void olderFilesAreReadAgainInTurn() {
    assertThat(List.of(run(1), run(1))).containsOnly(0L);
    damage(10);

    assertThat(List.of(run(1), run(1), run(1), run(1))).containsExactly(0L, 0L, 10L, 10L);
  }

  @Test
  void aRepairRevealsOlderDamage() {
    damage(10);
    damage(30);
    assertThat(run(0)).isEqualTo(30);
    flush(30);

    assertThat(run(0)).isEqualTo(10);
  }
}
