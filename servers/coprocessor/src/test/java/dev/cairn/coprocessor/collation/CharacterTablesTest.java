package dev.cairn.coprocessor.collation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Test;

/// Compares the character tables with checksums of TiDB's answers for all characters.
class CharacterTablesTest {
  private static final int TWO_PLANES = 0x20000;

  /// The CRC-32 of the results for the characters below `end`, without surrogates.
  private static long checksum(int end, UnaryOperator<byte[]> function) {
    var crc = new CRC32();
    IntStream.range(0, end)
        .filter(c -> Character.getType(c) != Character.SURROGATE)
        .forEach(c -> crc.update(function.apply(Character.toString(c).getBytes(UTF_8))));
    return crc.getValue();
  }

  /// The CRC-32 of the text of each pair of bytes that does not start in ASCII, or of `?`.
  private static long checksumOfPairs(CharacterSet characterSet) {
    var crc = new CRC32();
    for (int pair = 0x8000; pair <= 0xFFFF; pair++) {
      var text = characterSet.decode(new byte[] {(byte) (pair >> 8), (byte) pair});
      crc.update(text == null ? new byte[] {'?'} : text);
    }
    return crc.getValue();
  }

  /// The key of the character followed by `x`, which keeps a space from being dropped.
  private static UnaryOperator<byte[]> key(Collation collation) {
    return c -> collation.sortKey(ByteBuffer.allocate(c.length + 1).put(c).put((byte) 'x').array());
  }

  @Test
  void generalCiHasTheWeightsOfTiDb() {
    assertThat(checksum(0x10000, key(Collation.GENERAL_CI))).isEqualTo(0x86AFD0E3L);
  }

  @Test
  void gbkBinHasTheWeightsOfTiDb() {
    assertThat(checksum(0x10000, key(Collation.GBK_BIN))).isEqualTo(0x43A9286L);
  }

  @Test
  void caseChangesAsInTiDb() {
    assertThat(checksum(TWO_PLANES, LetterCase.UPPER.converter(CharacterSet.UTF8MB4)))
        .isEqualTo(0x8FC6903L);
    assertThat(checksum(TWO_PLANES, LetterCase.LOWER.converter(CharacterSet.UTF8MB4)))
        .isEqualTo(0xC8EE4BE6L);
  }

  /// This checksum is from Go's package `unicode`, version 15.0.0, which TiDB's patterns use.
  @Test
  void categoriesAndScriptsAreThoseOfUnicode15() {
    var crc = new CRC32();
    for (int c = 0; c <= Character.MAX_CODE_POINT; c++) {
      crc.update(Unicode15.type(c));
      crc.update(Unicode15.script(c).name().getBytes(UTF_8));
    }
    assertThat(crc.getValue()).isEqualTo(0xF27F696L);
  }

  @Test
  void chineseCharacterSetsConvertAsInTiDb() {
    assertThat(checksum(0x10000, CharacterSet.GB18030::encode)).isEqualTo(0xD556D077L);
    assertThat(checksumOfPairs(CharacterSet.GB18030)).isEqualTo(0x6E02C2DDL);
    assertThat(checksumOfPairs(CharacterSet.GBK)).isEqualTo(0x689EFB35L);
  }

  @Test
  void aCharacterThatGbkLacksIsNamed() {
    assertThat(CharacterSet.GBK.encode("a中".getBytes(UTF_8))).containsExactly('a', 0xD6, 0xD0);
    assertThatThrownBy(() -> CharacterSet.GBK.encode("a€".getBytes(UTF_8)))
        .hasMessage("Invalid gbk character string: 'E282AC'");
  }
}
