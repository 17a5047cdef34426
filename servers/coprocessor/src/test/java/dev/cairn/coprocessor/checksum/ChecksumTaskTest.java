package dev.cairn.coprocessor.checksum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.cairn.coprocessor.scan.StoredPairs;
import kvproto.tipb.ChecksumRequest;
import kvproto.tipb.ChecksumResponse;
import kvproto.tipb.ChecksumRewriteRule;
import org.junit.jupiter.api.Test;

class ChecksumTaskTest {
  /// The published CRC-64/XZ of "123456789".
  private static final long CHECK_VALUE = 0x995DC9BBDF1939FAL;

  @Test
  void theChecksumsOfPairsAreCombinedByXor() throws InvalidProtocolBufferException {
    var pairs = new StoredPairs().put("3132", "33343536373839");
    assertThat(run(pairs, "", "")).isEqualTo(response(CHECK_VALUE, 1, 9));
    pairs.put("313233", "343536373839");
    assertThat(run(pairs, "", "")).isEqualTo(response(0, 2, 18));
  }

  @Test
  void keysAreSummedWithTheirOldPrefix() throws InvalidProtocolBufferException {
    var pairs = new StoredPairs().put("78 34", "3536373839");
    assertThat(run(pairs, "123", "x")).isEqualTo(response(CHECK_VALUE, 1, 9));
    assertThatThrownBy(() -> run(pairs, "123", "y")).hasMessageContaining("lacks the prefix");
  }

  private static ChecksumResponse run(StoredPairs pairs, String oldPrefix, String newPrefix)
      throws InvalidProtocolBufferException {
    var rule =
        ChecksumRewriteRule.newBuilder()
            .setOldPrefix(ByteString.copyFromUtf8(oldPrefix))
            .setNewPrefix(ByteString.copyFromUtf8(newPrefix));
    var request = ChecksumRequest.newBuilder().setRule(rule).build();
    return ChecksumResponse.parseFrom(
        pairs.run(ChecksumTask::open, request.toByteString(), 1 << 20));
  }

  private static ChecksumResponse response(long checksum, long pairs, long bytes) {
    return ChecksumResponse.newBuilder()
        .setChecksum(checksum)
        .setTotalKvs(pairs)
        .setTotalBytes(bytes)
        .build();
  }
}
