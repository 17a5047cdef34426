package dev.cairn.cdc;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.base.error.CairnException;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.engine.replicated.Receipt;
import dev.cairn.mvcc.record.RecordException;
import java.util.Arrays;
import kvproto.cairnpb.CallReceipt;
import kvproto.cdcpb.RawEvent;
import org.jspecify.annotations.Nullable;

/// Turns stored raw keys and values into those of a client. Throws `RecordException` for a corrupt
/// value.
record RawEncoder(RawFormat format) {

  /// Null if the mutation changes no key that a client can name.
  @Nullable RawWrite write(Mutation mutation) {
    return switch (mutation) {
      case Mutation.Put(_, var key, var value) -> {
        // An expired value is still a put, since the reader's clock decides.
        var pair = pair(key, value, 0);
        yield pair == null
            ? deletion(key)
            : new RawWrite.OfKey(Key.of(key), RawEvent.Change.newBuilder().setPut(pair).build());
      }
      case Mutation.Delete(_, var key) -> deletion(key);
      case Mutation.DeleteRange(_, var start, var end) ->
          end.length == 0 || Arrays.compareUnsigned(start, end) < 0
              ? new RawWrite.OfRange(new KeyRange(Key.of(start), Key.of(end)))
              : null;
    };
  }

  private @Nullable RawWrite deletion(byte[] key) {
    return isClientKey(key)
        ? new RawWrite.OfKey(
            Key.of(key), RawEvent.Change.newBuilder().setDeletedKey(clientKey(key)).build())
        : null;
  }

  /// Null if no client sees the pair at `nowSeconds`.
  RawEvent.@Nullable Pair pair(byte[] key, byte[] value, long nowSeconds) {
    try {
      return isClientKey(key) && format.isLive(value, nowSeconds)
          ? RawEvent.Pair.newBuilder()
              .setKey(clientKey(key))
              .setValue(UnsafeByteOperations.unsafeWrap(format.value(value)))
              .setExpiry(format.expiry(value))
              .build()
          : null;
    } catch (CairnException e) {
      throw new RecordException("raw key " + Key.of(key) + ": " + e.getMessage(), e);
    }
  }

  RawEvent.Change receipt(Receipt receipt) {
    return RawEvent.Change.newBuilder()
        .setReceipt(
            CallReceipt.newBuilder()
                .setKey(clientKey(receipt.anchor().bytes()))
                .setRequestId(UnsafeByteOperations.unsafeWrap(receipt.requestId()))
                .setValue(UnsafeByteOperations.unsafeWrap(receipt.value())))
        .build();
  }

  kvproto.kvrpcpb.KeyRange range(KeyRange range) {
    return kvproto.kvrpcpb.KeyRange.newBuilder()
        .setStartKey(bound(range.start()))
        .setEndKey(bound(range.end()))
        .build();
  }

  private boolean isClientKey(byte[] key) {
    return format != RawFormat.V2 || MemComparable.isEncoded(key);
  }

  private ByteString clientKey(byte[] key) {
    return UnsafeByteOperations.unsafeWrap(
        format == RawFormat.V2 ? MemComparable.decode(key) : key);
  }

  /// A Region's bound need not be the stored form of a key.
  private ByteString bound(Key stored) {
    return UnsafeByteOperations.unsafeWrap(
        format == RawFormat.V2 ? MemComparable.firstKeyFrom(stored.bytes()) : stored.bytes());
  }
}
