package dev.cairn.backup.cluster;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.backup.format.BackupRecord;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.mvcc.record.StoredKeys;
import org.junit.jupiter.api.Test;

final class PrefixFilterTest {
  /// Longer than a group of the key encoding.
  private static final PrefixFilter FILTER = new PrefixFilter(Key.of("customer/"));

  private static Key encoded(String key) {
    return StoredKeys.of(key.getBytes(ISO_8859_1));
  }

  private static BackupRecord version(String key) {
    return new BackupRecord.Version(encoded(key), 1, new byte[1], false);
  }

  private static BackupRecord raw(Key key) {
    return new BackupRecord.Raw(ColumnFamily.DEFAULT, key, new byte[1]);
  }

  private static boolean overlaps(RawFormat format, String start, String end) {
    return FILTER.overlaps(format, new KeyRange(encoded(start), encoded(end)));
  }

  @Test
  void inApiV1ItSelectsPlainRawKeysAndEncodedTransactionalOnes() {
    assertThat(FILTER.selects(RawFormat.V1, version("customer/1"))).isTrue();
    assertThat(FILTER.selects(RawFormat.V1, raw(Key.of("customer/")))).isTrue();
    assertThat(FILTER.selects(RawFormat.V1, version("customer"))).isFalse();
    assertThat(FILTER.selects(RawFormat.V1, raw(encoded("customer/1")))).isFalse();

    assertThat(overlaps(RawFormat.V1, "customer/1", "customer/2")).isTrue();
    assertThat(FILTER.overlaps(RawFormat.V1, new KeyRange(Key.of("c"), Key.of("customer0"))))
        .isTrue();
    assertThat(overlaps(RawFormat.V1, "customer0", "d")).isFalse();
  }

  @Test
  void inApiV2ThePrefixFollowsTheIdOfAnyKeyspace() {
    assertThat(FILTER.selects(RawFormat.V2, version("x\0\0\7customer/1"))).isTrue();
    assertThat(FILTER.selects(RawFormat.V2, raw(encoded("r\0\1\0customer/1")))).isTrue();
    assertThat(FILTER.selects(RawFormat.V2, version("x\0\0\7a/customer/"))).isFalse();

    assertThat(overlaps(RawFormat.V2, "x\0\0\7a", "x\0\0\7d")).isTrue();
    assertThat(overlaps(RawFormat.V2, "x\0\0\7d", "x\0\0\7z")).isFalse();
    assertThat(overlaps(RawFormat.V2, "x\0\0\7d", "x\0\1\0d")).isTrue();
    assertThat(FILTER.overlaps(RawFormat.V2, KeyRange.ALL)).isTrue();
  }
}
