package dev.cairn.pd.metadata.recovery;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.pd.PdExtensions;
import dev.cairn.pd.metadata.kv.MapMetaStore;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaKeys;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

final class MetadataFileTest {
  private static final int VERSION_AT = 8;
  private static final int FIRST_ENTRY_AT = 20;

  private final MapMetaStore meta = new MapMetaStore();

  MetadataFileTest() {
    meta.apply(
        new MetaBatch()
            .put(MetaKeys.CLUSTER_ID, 42)
            .put(MetaKeys.BOOTSTRAPPED, 1)
            .put(MetaKeys.rule("a/b"), "{}".getBytes(UTF_8))
            .put(MetaKeys.member(1), 1)
            .put(MetaKeys.region(2), 1));
  }

  private byte[] file() {
    return MetadataFile.capture(meta, 77, PdExtensions.RECOVERY).encode();
  }

  /// The file with one number changed and a matching checksum.
  private byte[] fileWith(int offset, int value) {
    var bytes = ByteBuffer.wrap(file()).putInt(offset, value);
    var crc = new CRC32C();
    crc.update(bytes.array(), 0, bytes.limit() - Integer.BYTES);
    return bytes.putInt(bytes.limit() - Integer.BYTES, (int) crc.getValue()).array();
  }

  private static void assertRefused(byte[] bytes, ErrorCode code, String text) {
    assertThatThrownBy(() -> MetadataFile.decode(bytes, "pd.meta"))
        .isInstanceOfSatisfying(CairnException.class, e -> assertThat(e.code()).isEqualTo(code))
        .hasMessageStartingWith("pd.meta " + text);
  }

  @Test
  void aFileHoldsEverythingButMembersAndRegions() {
    var file = MetadataFile.decode(file(), "pd.meta");
    assertThat(file.cluster()).isEqualTo(42);
    assertThat(file.savedMillis()).isEqualTo(77);
    assertThat(file.get(MetaKeys.rule("a/b"))).asString(UTF_8).isEqualTo("{}");
    assertThat(file.get(MetaKeys.member(1))).isNull();
    assertThat(file.get(MetaKeys.region(2))).isNull();
  }

  @Test
  void everyTruncationAndEveryChangedByteIsRefused() {
    byte[] file = file();
    for (int i = 0; i < file.length; i++) {
      var text = i < VERSION_AT ? "is not a PD metadata file" : "is damaged or truncated";
      assertRefused(Arrays.copyOf(file, i), ErrorCode.CONFIG_INVALID, text);
      byte[] changed = file.clone();
      changed[i] ^= 1;
      assertRefused(changed, ErrorCode.CONFIG_INVALID, text);
    }
  }

  @Test
  void aLengthBeyondTheEndIsRefusedWithoutAllocating() {
    assertRefused(fileWith(FIRST_ENTRY_AT, Integer.MAX_VALUE), ErrorCode.CONFIG_INVALID, "is dam");
    assertRefused(fileWith(FIRST_ENTRY_AT, -1), ErrorCode.CONFIG_INVALID, "is dam");
  }

  @Test
  void aFileOfANewerReleaseIsRefused() {
    assertRefused(fileWith(VERSION_AT, 2), ErrorCode.DATA_VERSION_UNKNOWN, "has version 2");
    meta.apply(new MetaBatch().put(Key.of("format/required"), 99));
    assertRefused(file(), ErrorCode.DATA_VERSION_UNKNOWN, "needs format level 99");
  }
}
