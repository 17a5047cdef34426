package dev.cairn.functions.run;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.engine.replicated.Receipt;
import dev.cairn.functions.CallContext;
import dev.cairn.functions.FunctionException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import kvproto.cairnpb.FunctionResult;
import org.jspecify.annotations.Nullable;

/// Confines one call to its ranges and its limits, and counts its costs.
final class CheckedContext implements CallContext {
  /// Every replica repeats the reads when it applies the call.
  private static final int ACCESSES_MAX = 10_000;

  private static final long READ_BYTES_MAX = 32L << 20;
  private static final long WRITTEN_BYTES_MAX = 8L << 20;

  private final Call call;
  private final BatchData data;
  private final KeyFormat keyFormat;
  private final RawFormat format;
  private final List<Key> keys = new ArrayList<>();
  private int accesses;
  private int expired;
  private long readBytes;
  private long writtenBytes;
  private long cpuNanos;

  CheckedContext(Call call, BatchData data, KeyFormat keyFormat) {
    this.call = call;
    this.data = data;
    this.keyFormat = keyFormat;
    this.format = keyFormat.format();
    for (var range : call.ranges()) {
      keys.add(withoutPrefix(range.start()));
    }
  }

  @Override
  public ByteString argument() {
    return call.input().getArgument();
  }

  @Override
  public String caller() {
    return call.caller();
  }

  @Override
  public List<Key> keys() {
    return keys;
  }

  @Override
  public byte @Nullable [] get(Key key) {
    byte[] value = data.get(storedKey(key));
    countRead(key, value);
    return value == null ? null : format.value(value);
  }

  @Override
  public @Nullable Key seek(Key from) {
    var start = withPrefix(from);
    // One more byte continues after the longest key.
    checkSize(start.length() - 1);
    var range = rangeOf(start);
    if (range == null) {
      if (!start.isEmpty() && call.ranges().stream().anyMatch(other -> other.end().equals(start))) {
        return null;
      }
      throw undeclared(from);
    }
    countRead(from, null);
    var found =
        data.first(keyFormat.toStored(new KeyRange(start, range.end())), this::countScanned);
    return found == null ? null : withoutPrefix(keyFormat.fromStored(found));
  }

  @Override
  public void scan(boolean reverse, Visitor visitor) {
    data.scan(
        keyFormat.toStored(call.ranges().getFirst()),
        reverse,
        (key, value) -> {
          countScanned(key, value);
          return visitor.visit(
              withoutPrefix(keyFormat.fromStored(key)), value == null ? null : format.value(value));
        });
  }

  @Override
  public void put(Key key, byte[] value, long ttlSeconds) {
    write(key, format.encode(value, expiry(ttlSeconds)));
  }

  @Override
  public void update(Key key, byte[] value, long ttlSeconds) {
    long expiry = expiry(ttlSeconds);
    byte[] old = format.hasExpiry() ? data.get(storedKey(key)) : null;
    write(key, format.encode(value, old == null ? expiry : format.expiry(old)));
  }

  @Override
  public void delete(Key key) {
    write(key, null);
  }

  @Override
  public void chargeCpu(long nanos) {
    cpuNanos += nanos;
  }

  void countReceipt(Receipt receipt) {
    writtenBytes += receipt.key().length() + (long) receipt.value().length;
  }

  FunctionResult.Builder costs() {
    return FunctionResult.newBuilder()
        .setCpuNanos(cpuNanos)
        .setReadBytes(readBytes)
        .setWrittenBytes(writtenBytes);
  }

  private long expiry(long ttlSeconds) {
    if (ttlSeconds != 0 && !format.hasExpiry()) {
      throw new FunctionException("ttl is not enabled, but get put request with ttl");
    }
    if (ttlSeconds < 0) {
      throw new FunctionException("a TTL must not be negative, but is " + ttlSeconds);
    }
    return RawFormat.expiry(ttlSeconds, data.nowMillis());
  }

  private void write(Key key, byte @Nullable [] value) {
    if (call.input().getReadOnly()) {
      throw new FunctionException(
          "cannot write "
              + key
              + ": the call is read-only, or the caller's role may only read its keys");
    }
    var refusal = call.writeRefusal();
    if (refusal != null) {
      throw new FunctionException(refusal);
    }
    var stored = storedKey(key);
    countAccess();
    writtenBytes += key.length() + (value == null ? 0L : value.length);
    if (writtenBytes > WRITTEN_BYTES_MAX) {
      throw new FunctionException("a call may write at most " + (WRITTEN_BYTES_MAX >> 20) + " MiB");
    }
    data.write(stored, value);
  }

  private void countScanned(Key storedKey, byte @Nullable [] value) {
    if (value == null && format.hasExpiry()) {
      expired++;
      call.onExpired().accept(storedKey);
    }
    countRead(storedKey, value);
  }

  private void countRead(Key key, byte @Nullable [] value) {
    countAccess();
    readBytes += key.length() + (value == null ? 0L : value.length);
    if (readBytes > READ_BYTES_MAX) {
      throw new FunctionException("a call may read at most " + (READ_BYTES_MAX >> 20) + " MiB");
    }
  }

  private void countAccess() {
    if (++accesses > ACCESSES_MAX) {
      throw new FunctionException(
          "a call may make at most "
              + ACCESSES_MAX
              + " reads and writes"
              + (expired == 0
                  ? ""
                  : "; " + expired + " were of expired pairs, which the store now deletes"));
    }
  }

  private Key storedKey(Key key) {
    var full = withPrefix(key);
    checkSize(full.length());
    if (rangeOf(full) == null) {
      throw undeclared(key);
    }
    return keyFormat.toStored(full);
  }

  private void checkSize(int keyBytes) {
    if (keyBytes > keyFormat.keyBytesMax()) {
      throw new FunctionException(
          "max key size exceeded, size: " + keyBytes + ", limit: " + keyFormat.keyBytesMax());
    }
  }

  /// Of the ranges that contain the key, the one that ends last.
  private @Nullable KeyRange rangeOf(Key key) {
    KeyRange found = null;
    for (var range : call.ranges()) {
      if (range.contains(key)
          && (found == null || (!found.end().isEmpty() && range.contains(found.end())))) {
        found = range;
      }
    }
    return found;
  }

  private static FunctionException undeclared(Key key) {
    return new FunctionException(
        "the key " + key + " is not among the keys and ranges of the call");
  }

  private Key withPrefix(Key key) {
    int prefixBytes = keyFormat.prefixBytes();
    return Key.of(
        ByteBuffer.allocate(prefixBytes + key.length())
            .put(call.ranges().getFirst().start().bytes(), 0, prefixBytes)
            .put(key.bytes())
            .array());
  }

  private Key withoutPrefix(Key key) {
    return Key.of(Arrays.copyOfRange(key.bytes(), keyFormat.prefixBytes(), key.length()));
  }
}
