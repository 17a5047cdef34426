package dev.cairn.client.saga.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The bytes here are stored data: later releases must keep reading them.
final class RecordFormatTest {
  private static final byte[] RUN =
      hex(
          "01 02 000000016e 00000002 0000000161 0000000162 0000000169"
              + " 0000000000000003 0000000000000004 0000000000000005 0000000000000006"
              + " 03 00000001 0000000166 0000000165");

  private static byte[] hex(String text) {
    return HexFormat.of().parseHex(text.replace(" ", ""));
  }

  @Test
  void version1IsStable() {
    var run =
        new RunRecord(
            "id",
            new Signature(true, "n", List.of("a", "b")),
            ByteString.copyFromUtf8("i"),
            3,
            4,
            5,
            6,
            new RunProgress(Phase.COMPENSATING, 1, "f", "e"));
    assertThat(RecordFormat.encode(run)).isEqualTo(RUN);
    assertThat(RecordFormat.decodeRun("key", "id", RUN)).isEqualTo(run);

    var lease = hex("01 0000000000000007 0000000000000008");
    assertThat(RecordFormat.encode(new RunLease(7, 8))).isEqualTo(lease);
    assertThat(RecordFormat.decodeLease("key", lease)).isEqualTo(new RunLease(7, 8));

    var barrier = new BarrierRecord(BarrierRecord.State.CANCELLED, 9);
    assertThat(RecordFormat.encode(barrier)).isEqualTo(hex("01 03 0000000000000009"));
    assertThat(RecordFormat.decodeBarrier("key", hex("01 03 0000000000000009"))).isEqualTo(barrier);
  }

  @Test
  void anUnknownVersionIsRefused() {
    assertThatThrownBy(() -> RecordFormat.decodeLease("key", hex("ff")))
        .isInstanceOf(UnreadableRecordException.class)
        .hasMessageContaining("'key' has format version 255");
  }

  @Test
  void aRecordOfAnyOtherLengthIsCorrupt() {
    for (int length = 0; length <= RUN.length + 1; length++) {
      var damaged = Arrays.copyOf(RUN, length);
      if (length != RUN.length) {
        assertThatThrownBy(() -> RecordFormat.decodeRun("key", "id", damaged))
            .isInstanceOf(UnreadableRecordException.class)
            .hasMessageContaining("'key' is corrupt");
      }
    }
  }
}
