package dev.cairn.functions.run;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.Reads;
import dev.cairn.engine.replicated.Receipt;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.engine.replicated.WriteCommand;
import dev.cairn.functions.FunctionException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Runs calls one after another on one snapshot, and combines their writes. Their outcomes hold
/// once that write is applied. Not thread-safe.
///
/// The value of a receipt is the call's fingerprint (8 bytes), followed by its result. From format
/// level 4, the fingerprint leaves out the keyspace.
final class CallBatch {
  private static final int RECEIPT_RESULT_BYTES_MAX = 64 << 10;
  private static final long BYTES_TARGET = 1L << 20;
  private static final int READS_TARGET = 1_000;

  private final RegionView view;
  private final Reads snapshot;
  private final KeyFormat keys;
  private final BatchData data;
  private final Map<Key, Receipt> receipts = new LinkedHashMap<>();
  private long bytes;

  CallBatch(RegionView view, Reads snapshot, KeyFormat keys, long nowMillis) {
    this.view = view;
    this.snapshot = snapshot;
    this.keys = keys;
    this.data = new BatchData(snapshot, keys, nowMillis);
  }

  CallOutcome run(Call call) {
    var anchor = keys.toStored(call.ranges().getFirst().start());
    if (!view.region().range().contains(anchor)) {
      return new CallOutcome.Refused(new RegionError.KeyNotInRegion(anchor, view.region()));
    }
    var context = new CheckedContext(call, data, keys);
    data.beginCall();
    try {
      var value = ByteString.EMPTY;
      if (call.input().getCopiedReceiptsCount() > 0) {
        storeCopies(call, context);
      } else {
        value = call.needsReceipt() ? runOnce(call, anchor, context) : runInRegion(call, context);
      }
      bytes += value.size();
      return new CallOutcome.Returned(context.costs().setValue(value).build());
    } catch (FunctionException failure) {
      data.rollBackCall();
      return new CallOutcome.Failed(String.valueOf(failure.getMessage()), context.costs().build());
    } finally {
      var costs = context.costs();
      bytes += costs.getReadBytes() + costs.getWrittenBytes();
      view.countRead(anchor.bytes(), costs.getReadBytes());
    }
  }

  /// An upper bound for the memory that the batch keeps.
  long bytes() {
    return bytes;
  }

  boolean isFull() {
    return bytes >= BYTES_TARGET || data.readCount() >= READS_TARGET;
  }

  /// Null if there is nothing to write.
  WriteCommand.@Nullable Guarded toCommand() {
    return data.hasWrites() || !receipts.isEmpty()
        ? data.toCommand(List.copyOf(receipts.values()))
        : null;
  }

  /// A call that writes nothing gets a receipt too, or a delayed copy of it could write later. The
  /// receipt is looked up first, because a split may have separated the keys of a repeated call.
  private ByteString runOnce(Call call, Key anchor, CheckedContext context) {
    var key = Receipt.keyOf(anchor, call.input().getRequestId().toByteArray());
    var pending = receipts.get(key);
    byte[] earlier = pending == null ? Receipt.find(snapshot, key) : pending.value();
    if (earlier != null) {
      var receipt = ByteBuffer.wrap(earlier);
      long fingerprint = receipt.getLong();
      if (fingerprint != call.fingerprint(keys.prefixBytes())
          && fingerprint != call.fingerprint(0)) {
        throw new FunctionException(
            "the request id was already used on this key, with another function, argument or caller");
      }
      return ByteString.copyFrom(receipt);
    }
    var result = runInRegion(call, context);
    if (result.size() > RECEIPT_RESULT_BYTES_MAX) {
      throw new FunctionException(
          "a call with a request id may return at most %d KiB, not %d bytes; make it read-only"
              .formatted(RECEIPT_RESULT_BYTES_MAX >> 10, result.size()));
    }
    int skipped = keys.allowsLevel4().getAsBoolean() ? keys.prefixBytes() : 0;
    var value = ByteBuffer.allocate(Long.BYTES + result.size()).putLong(call.fingerprint(skipped));
    result.copyTo(value);
    var receipt = new Receipt(key, value.array());
    receipts.put(key, receipt);
    context.countReceipt(receipt);
    return result;
  }

  /// Keeps the receipts of calls that ran on a standby's primary.
  private void storeCopies(Call call, CheckedContext context) {
    if (call.writeRefusal() != null || call.input().getReadOnly()) {
      throw new FunctionException(
          Objects.requireNonNullElse(
              call.writeRefusal(), "a read-only call cannot store receipts"));
    }
    var range = call.ranges().getFirst();
    var prefix = ByteString.copyFrom(range.start().bytes(), 0, keys.prefixBytes());
    var copies = new ArrayList<Receipt>();
    for (var copy : call.input().getCopiedReceiptsList()) {
      var key = Key.of(prefix.concat(copy.getKey()).toByteArray());
      var anchor = keys.toStored(key);
      if (!range.contains(key)
          || !view.region().range().contains(anchor)
          || copy.getValue().size() < Long.BYTES) {
        throw new FunctionException(
            "the receipt of "
                + key
                + " is too short, or outside the call's first range or its Region");
      }
      copies.add(
          new Receipt(
              Receipt.keyOf(anchor, copy.getRequestId().toByteArray()),
              copy.getValue().toByteArray()));
    }
    for (var copy : copies) {
      if (!Arrays.equals(Receipt.find(snapshot, copy.key()), copy.value())) {
        receipts.put(copy.key(), copy);
        context.countReceipt(copy);
      }
    }
  }

  private ByteString runInRegion(Call call, CheckedContext context) {
    var stored = view.region().range();
    var region = new KeyRange(keys.fromStored(stored.start()), keys.fromStored(stored.end()));
    for (var range : call.ranges()) {
      if (!region.contains(range)) {
        throw new FunctionException(
            "the keys of a call must lie in one Region, but %s is not within Region %d %s; use a transaction across Regions"
                .formatted(range, view.region().id(), region));
      }
    }
    return call.function().run(context);
  }
}
