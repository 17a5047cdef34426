package dev.cairn.server.handler;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.cairn.engine.replicated.RequestMemory;
import dev.cairn.engine.replicated.RequestRefusedException;
import java.util.Arrays;
import java.util.Random;
import kvproto.kvrpcpb.KvPair;
import kvproto.kvrpcpb.RawScanResponse;
import org.junit.jupiter.api.Test;

final class EncodedPairsTest {
  private static final int FIELD = RawScanResponse.KVS_FIELD_NUMBER;
  private static final int[] LENGTHS = {0, 1, 127, 128, 1_024, 1_025, 16_384, 70_000};

  private final RequestMemory memory =
      new RequestMemory(0, Long.MAX_VALUE) {
        @Override
        protected void reserve(long bytes, long responseBytes) {}
      };

  private static RawScanResponse response(EncodedPairs pairs) {
    return RawScanResponse.newBuilder().setUnknownFields(pairs.asField(FIELD)).build();
  }

  @Test
  void theWireFormIsThatOfOrdinaryPairs() {
    var random = new Random(1);
    var pairs = new EncodedPairs(memory, Long.MAX_VALUE);
    var expected = RawScanResponse.newBuilder();
    for (int i = 0; i < 600; i++) {
      byte[] key = new byte[LENGTHS[random.nextInt(LENGTHS.length - 1)]];
      int length = LENGTHS[random.nextInt(LENGTHS.length)];
      byte[] source = new byte[length + 9];
      random.nextBytes(key);
      random.nextBytes(source);
      var pair = KvPair.newBuilder().setKey(ByteString.copyFrom(key));
      switch (i % 3) {
        case 0 -> {
          pair.setValue(ByteString.copyFrom(source, 0, length));
          pairs.add(key, source, length);
        }
        case 1 -> {
          pair.setValue(ByteString.copyFrom(source, 9, length));
          pairs.addCopy(key, source, 9, length);
          Arrays.fill(source, (byte) 0);
        }
        default -> pairs.add(pair.setCairnExpiry(i).build());
      }
      expected.addKvs(pair);
    }
    assertThat(response(pairs).toByteString()).isEqualTo(expected.build().toByteString());
    assertThat(EncodedPairs.count(response(pairs), FIELD)).isEqualTo(600);
  }

  @Test
  void noPairsGiveAnEmptyResponse() {
    var response = response(new EncodedPairs(memory, 1_000));
    assertThat(response).isEqualTo(RawScanResponse.getDefaultInstance());
    assertThat(EncodedPairs.count(response, FIELD)).isZero();
  }

  @Test
  void aResponseBeyondItsLimitIsRefused() {
    var pairs = new EncodedPairs(memory, 3_000);
    pairs.add(new byte[10], new byte[2_000], 2_000);
    assertThatThrownBy(() -> pairs.addCopy(new byte[10], new byte[1_000], 0, 1_000))
        .isInstanceOf(RequestRefusedException.class);
  }
}
