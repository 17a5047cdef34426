package dev.cairn.mvcc.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.bytes.Key;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Checks the encodings against TiKV's, derived field by field from its encoders.
final class RecordsTest {
  private static final Key KEY = StoredKeys.of(text("k"));

  @Test
  void aKeyIsPaddedToGroupsOfEightAndItsTimestampIsInverted() {
    assertThat(hex(StoredKeys.version(StoredKeys.of(text("ab")), 1)))
        .isEqualTo("6162000000000000f9 fffffffffffffffe".replace(" ", ""));
    assertThat(hex(StoredKeys.of(text("12345678")).bytes()))
        .isEqualTo("3132333435363738ff 0000000000000000f7".replace(" ", ""));
    assertThat(StoredKeys.timestamp(StoredKeys.version(KEY, 7))).isEqualTo(7);
  }

  @Test
  void aPutHasItsShortValueInTheRecord() {
    var put = WriteRecord.of(WriteRecord.Kind.PUT, 300, text("hi"));
    assertThat(hex(put.encode())).isEqualTo("50 ac02 76026869".replace(" ", ""));
  }

  @Test
  void aProtectedRollbackHasTheValueP() {
    assertThat(hex(WriteRecord.rollback(5, false).encode())).isEqualTo("5205");
    assertThat(hex(WriteRecord.rollback(5, true).encode())).isEqualTo("5205760170");
  }

  @Test
  void writeRecordWithAllFieldsKeepsTheFieldOrder() {
    var all =
        WriteRecord.of(WriteRecord.Kind.LOCK, 1, text("v"))
            .withOverlappedRollback(9L)
            .withLastChange(new LastChange(4, 200))
            .withSource(3);
    assertThat(hex(all.encode()))
        .isEqualTo(
            "4c01 760176 52 460000000000000009 6c0000000000000004c801 5303".replace(" ", ""));
    assertThat(hex(WriteRecord.decode(StoredKeys.version(KEY, 2), all.encode()).encode()))
        .isEqualTo(hex(all.encode()));
  }

  @Test
  void lockWithAllFieldsKeepsTheFieldOrder() {
    var all =
        Lock.of(Lock.Kind.PUT, Key.of("pk"), 1)
            .ttlMillis(200)
            .shortValue(text("v"))
            .forUpdateTs(2)
            .txnSize(3)
            .minCommitTs(4)
            .secondaries(List.of(Key.of("s1"), Key.of("s")))
            .rollbacks(List.of(5L, 6L))
            .lastChange(LastChange.NONE)
            .source(7)
            .lockedWithConflict(true)
            .generation(8)
            .build();
    assertThat(hex(all.encode()))
        .isEqualTo(
            ("50 04706b 01 c801 760176 660000000000000002 740000000000000003"
                    + " 630000000000000004 6102047331 0273 720200000000000000050000000000000006"
                    + " 6c000000000000000001 7307 46 670000000000000008")
                .replace(" ", ""));
    assertThat(hex(Lock.decode(KEY, all.encode()).encode())).isEqualTo(hex(all.encode()));
  }

  @Test
  void lockWithEmptySecondariesIsStillAsyncCommit() {
    var lock = Lock.of(Lock.Kind.DELETE, Key.of("p"), 1).secondaries(List.of()).build();
    assertThat(hex(lock.encode())).isEqualTo("44027001006100");
    assertThat(Lock.decode(KEY, lock.encode()).isAsyncCommit()).isTrue();
  }

  @Test
  void anOldLockWithoutATimeToLiveIsRead() {
    var lock = Lock.decode(KEY, HexFormat.of().parseHex("44027001"));
    assertThat(lock.startTs()).isEqualTo(1);
    assertThat(lock.ttlMillis()).isZero();
  }

  @Test
  void corruptRecordIsRejectedWithItsKey() {
    for (String bytes : List.of("", "58", "50", "5001ff", "5001760568", "50015a")) {
      assertThatThrownBy(
              () -> WriteRecord.decode(StoredKeys.version(KEY, 2), HexFormat.of().parseHex(bytes)))
          .as(bytes)
          .isInstanceOf(RecordException.class)
          .hasMessageContaining("write record at ‹k");
    }
    for (String bytes : List.of("", "480100", "50ff", "50047001", "5002700101ff")) {
      assertThatThrownBy(() -> Lock.decode(KEY, HexFormat.of().parseHex(bytes)))
          .as(bytes)
          .isInstanceOf(RecordException.class)
          .hasMessageContaining("lock at ‹k");
    }
  }

  private static byte[] text(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static String hex(byte[] bytes) {
    return HexFormat.of().formatHex(bytes);
  }
}
