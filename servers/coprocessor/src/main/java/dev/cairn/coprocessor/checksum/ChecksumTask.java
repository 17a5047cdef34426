package dev.cairn.coprocessor.checksum;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.cairn.base.bytes.Crc64;
import dev.cairn.base.bytes.Printable;
import dev.cairn.coprocessor.column.Batch;
import dev.cairn.coprocessor.context.RequestException;
import dev.cairn.coprocessor.scan.RangeScanner;
import dev.cairn.coprocessor.storage.KvSource;
import dev.cairn.coprocessor.task.Task;
import dev.cairn.coprocessor.task.TaskInput;
import java.util.Arrays;
import kvproto.tipb.ChecksumRequest;
import kvproto.tipb.ChecksumResponse;
import kvproto.tipb.ChecksumRewriteRule;
import org.jspecify.annotations.Nullable;

/// Computes the XOR of the CRC-64 of every key and its value. The result does not depend on how the
/// pairs are divided among Regions.
public final class ChecksumTask implements Task {
  private final RangeScanner scanner;
  private final byte[] oldPrefix;
  private final byte[] newPrefix;
  private long checksum;
  private long pairCount;
  private long byteCount;

  private ChecksumTask(ChecksumRewriteRule rule, TaskInput input) {
    this.oldPrefix = rule.getOldPrefix().toByteArray();
    this.newPrefix = rule.getNewPrefix().toByteArray();
    this.scanner =
        new RangeScanner(
            input.ranges(),
            input.source(),
            KvSource.Order.ASCENDING,
            RangeScanner.Parts.VALUES,
            input.env().memory());
  }

  public static Task open(TaskInput input) {
    ChecksumRequest request;
    try {
      request = ChecksumRequest.parseFrom(input.plan());
    } catch (InvalidProtocolBufferException e) {
      throw RequestException.malformed("not a ChecksumRequest", e);
    }
    if (request.getUnknownFields().hasField(ChecksumRequest.ALGORITHM_FIELD_NUMBER)) {
      throw RequestException.unsupported("a checksum algorithm other than Crc64_Xor");
    }
    return new ChecksumTask(request.getRule(), input);
  }

  @Override
  public @Nullable Result step() {
    var pairs = scanner.next(Batch.ROWS_MAX);
    for (int row = 0; row < pairs.size(); row++) {
      add(pairs.key(row), pairs.value(row));
    }
    if (!scanner.isFinished()) {
      return null;
    }
    var response =
        ChecksumResponse.newBuilder()
            .setChecksum(checksum)
            .setTotalKvs(pairCount)
            .setTotalBytes(byteCount);
    return new Result(response.build().toByteString(), null);
  }

  private void add(byte[] key, byte[] value) {
    int length = newPrefix.length;
    if (key.length < length || !Arrays.equals(key, 0, length, newPrefix, 0, length)) {
      throw RequestException.malformed(
          "key %s lacks the prefix %s of the rewrite rule"
              .formatted(Printable.marked(key), Printable.marked(newPrefix)));
    }
    var suffix = length == 0 ? key : Arrays.copyOfRange(key, length, key.length);
    var crc = new Crc64();
    crc.update(oldPrefix);
    crc.update(suffix);
    crc.update(value);
    checksum ^= crc.value();
    pairCount++;
    byteCount += (long) oldPrefix.length + suffix.length + value.length;
  }

  @Override
  public void close() {
    scanner.close();
  }
}
