package dev.cairn.server.handler;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import dev.cairn.engine.replicated.RequestMemory;
import dev.cairn.engine.replicated.RequestRefusedException;
import java.io.IOException;
import java.io.UncheckedIOException;
import kvproto.kvrpcpb.KvPair;

/// The pairs of a response in their wire form. A `KvPair` with its builder and its arrays would
/// take more memory than the data.
///
/// The response carries them as unknown fields with the number of its repeated field, which gives
/// the same bytes on the wire. Its getters do not show them; use [#count] or [#decode]. Memory is
/// counted as in [ResponseItems]. Not thread-safe.
public final class EncodedPairs {
  private static final int CHUNK_BYTES_MIN = 1 << 10;
  private static final int CHUNK_BYTES_MAX = 8 << 10;

  /// A longer value is not worth copying.
  private static final int COPIED_BYTES_MAX = 1 << 10;

  private final RequestMemory memory;
  private final long bytesMax;
  private final UnknownFieldSet.Field.Builder pairs = UnknownFieldSet.Field.newBuilder();
  private byte[] chunk = {};
  private CodedOutputStream out = CodedOutputStream.newInstance(chunk);
  private boolean isEmpty = true;

  /// @param bytesMax the size of the largest response
  public EncodedPairs(RequestMemory memory, long bytesMax) {
    this.memory = memory;
    this.bytesMax = bytesMax;
    memory.stream();
  }

  /// Adds a pair whose value is the first `length` bytes of `value`, which must not change later.
  ///
  /// @throws RequestRefusedException if it does not fit
  public void add(byte[] key, byte[] value, int length) {
    if (length <= COPIED_BYTES_MAX) {
      addCopy(key, value, 0, length);
    } else {
      charge(size(key, length));
      var header = encode(key, length, value, 0, 0);
      append(header.concat(UnsafeByteOperations.unsafeWrap(value, 0, length)));
    }
  }

  /// Adds a pair with a copy of its value.
  public void addCopy(byte[] key, byte[] source, int offset, int length) {
    charge(size(key, length));
    append(encode(key, length, source, offset, length));
  }

  /// Adds a pair that has further fields.
  public void add(KvPair pair) {
    charge(pair.getSerializedSize());
    append(pair.toByteString());
  }

  private void charge(int bytes) {
    memory.addResult(bytes + ResponseItems.ITEM_OVERHEAD_BYTES, bytesMax);
  }

  private void append(ByteString pair) {
    pairs.addLengthDelimited(pair);
    isEmpty = false;
  }

  private static int size(byte[] key, int valueLength) {
    return fieldSize(key.length) + fieldSize(valueLength);
  }

  /// Both tags take one byte, and an empty field is left out.
  private static int fieldSize(int length) {
    return length == 0 ? 0 : 1 + CodedOutputStream.computeUInt32SizeNoTag(length) + length;
  }

  /// Encodes a pair up to the first `copied` bytes of its value.
  private ByteString encode(byte[] key, int valueLength, byte[] source, int offset, int copied) {
    int size = size(key, valueLength) - (valueLength - copied);
    if (out.spaceLeft() < size) {
      int usual = Math.clamp(2L * chunk.length, CHUNK_BYTES_MIN, CHUNK_BYTES_MAX);
      chunk = new byte[Math.max(size, usual)];
      out = CodedOutputStream.newInstance(chunk);
    }
    int start = out.getTotalBytesWritten();
    try {
      if (key.length > 0) {
        out.writeByteArray(KvPair.KEY_FIELD_NUMBER, key);
      }
      if (valueLength > 0) {
        out.writeTag(KvPair.VALUE_FIELD_NUMBER, WireFormat.WIRETYPE_LENGTH_DELIMITED);
        out.writeUInt32NoTag(valueLength);
        out.writeRawBytes(source, offset, copied);
      }
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    return UnsafeByteOperations.unsafeWrap(chunk, start, size);
  }

  /// The unknown fields of a response whose repeated `KvPair` has this number.
  public UnknownFieldSet asField(int number) {
    return isEmpty
        ? UnknownFieldSet.getDefaultInstance()
        : UnknownFieldSet.newBuilder().addField(number, pairs.build()).build();
  }

  /// `response` as its receiver sees it, with getters that show the pairs from [#asField].
  @SuppressWarnings("unchecked") // a message's parser gives the same type
  public static <R extends Message> R decode(R response) {
    try {
      return (R) response.getParserForType().parseFrom(response.toByteString());
    } catch (InvalidProtocolBufferException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// The number of pairs that `response` has from [#asField].
  public static int count(Message response, int number) {
    return response.getUnknownFields().getField(number).getLengthDelimitedList().size();
  }
}
