package dev.cairn.cli.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SplitKeyGeneratorTest {
  @Test
  void theWholeKeySpaceIsSplitAtSingleBytes() {
    assertThat(splitKeys("", "", 2)).containsExactly("80");
    assertThat(splitKeys("", "", 4)).containsExactly("40", "80", "c0");
  }

  @Test
  void splitKeysLieWithinTheRange() {
    assertThat(splitKeys("61", "62", 2)).containsExactly("6180");
    assertThat(splitKeys("6100", "6104", 4)).containsExactly("6101", "6102", "6103");
    assertThat(splitKeys("ff", "", 2)).containsExactly("ff80");
  }

  @Test
  void manySplitKeysAreStrictlyAscending() {
    var cuts =
        SplitKeyGenerator.of(ByteString.copyFromUtf8("a"), ByteString.copyFromUtf8("b"), 100_000);
    assertThat(cuts)
        .hasSize(99_999)
        .isSortedAccordingTo(SplitKeyGenerator.ORDER)
        .doesNotHaveDuplicates();
  }

  @Test
  void anEmptyRangeHasNoSplitKeys() {
    assertThat(splitKeys("62", "61", 4)).isEmpty();
    assertThat(splitKeys("61", "61", 4)).isEmpty();
  }

  @Test
  void splitKeysForRawRangesAreEncoded() {
    assertThat(SplitKeyGenerator.forRawKeys(ByteString.EMPTY, ByteString.EMPTY, 4))
        .map(cut -> HexFormat.of().formatHex(cut.toByteArray()))
        .containsExactly("4000000000000000f8", "8000000000000000f8", "c000000000000000f8");
  }

  private static List<String> splitKeys(String from, String to, int parts) {
    var hex = HexFormat.of();
    return SplitKeyGenerator.of(
            ByteString.copyFrom(hex.parseHex(from)), ByteString.copyFrom(hex.parseHex(to)), parts)
        .stream()
        .map(cut -> hex.formatHex(cut.toByteArray()))
        .toList();
  }

  @Test
  void numberedKeysAreSplitAtNumbers() {
    assertThat(
            SplitKeyGenerator.of(
                ByteString.copyFromUtf8("big/00000000"),
                ByteString.copyFromUtf8("big/00199999"),
                4))
        .map(ByteString::toStringUtf8)
        .containsExactly("big/00049999", "big/00099999", "big/00149999");
  }
}
