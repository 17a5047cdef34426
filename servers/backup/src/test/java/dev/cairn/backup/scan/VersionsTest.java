package dev.cairn.backup.scan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.backup.format.BackupRecord;
import dev.cairn.base.bytes.Key;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.mvcc.record.WriteRecord;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

final class VersionsTest {
  private static final Key KEY = StoredKeys.of(new byte[] {'k'});
  private static final byte[] AT_20 = StoredKeys.version(KEY, 20);
  private static final byte[] VALUE = {1, 2};

  @Test
  void aShortValueComesFromTheWriteRecord() {
    var version = Versions.of(AT_20, WriteRecord.of(WriteRecord.Kind.PUT, 10, VALUE), _ -> null);

    assertThat(version)
        .usingRecursiveComparison()
        .isEqualTo(new BackupRecord.Version(KEY, 20, VALUE, false));
  }

  @Test
  void aLongValueIsLookedUpAtTheStartTs() {
    var version =
        Versions.of(
            AT_20,
            WriteRecord.of(WriteRecord.Kind.PUT, 10, null),
            key -> Arrays.equals(key, StoredKeys.version(KEY, 10)) ? VALUE : null);

    assertThat(version.value()).isEqualTo(VALUE);
  }

  @Test
  void aMissingLongValueIsALostVersionAndNotADeletion() {
    assertThat(Versions.of(AT_20, WriteRecord.of(WriteRecord.Kind.PUT, 10, null), _ -> null))
        .isEqualTo(new BackupRecord.Version(KEY, 20, null, false, true));
  }

  @Test
  void aDeletionHasNoValue() {
    assertThat(
            Versions.of(AT_20, WriteRecord.of(WriteRecord.Kind.DELETE, 10, null), _ -> VALUE)
                .value())
        .isNull();
  }

  @Test
  void aVersionThatCommitsAtItsStartTsIsImported() {
    assertThat(
            Versions.of(AT_20, WriteRecord.of(WriteRecord.Kind.PUT, 20, VALUE), _ -> null)
                .imported())
        .isTrue();
  }
}
