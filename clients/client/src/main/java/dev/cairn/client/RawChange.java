package dev.cairn.client;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Printable;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// A change of raw keys, from a [RawWatch]. Immutable.
public sealed interface RawChange {

  /// A key has a new value.
  final class Put implements RawChange {
    private final ByteString key;
    private final ByteString value;

    /// Unsigned; 0 for none.
    private final long expirySeconds;

    Put(ByteString key, ByteString value, long expirySeconds) {
      this.key = key;
      this.value = value;
      this.expirySeconds = expirySeconds;
    }

    /// A copy of the key.
    public byte[] key() {
      return key.toByteArray();
    }

    /// The key as text. Throws [IllegalStateException] if it is not UTF-8.
    public String keyString() {
      return Bytes.text(key, "key");
    }

    /// A copy of the value.
    public byte[] value() {
      return value.toByteArray();
    }

    /// The value as text. Throws [IllegalStateException] if it is not UTF-8.
    public String valueString() {
      return Bytes.text(value, "value");
    }

    /// The second from which the key is expired, by the [cluster's time][CairnClient#clusterTime].
    /// It may have passed. Empty if the key has no TTL, or one that ends after [Instant#MAX].
    public Optional<Instant> expiry() {
      return expirySeconds <= 0 || expirySeconds > Instant.MAX.getEpochSecond()
          ? Optional.empty()
          : Optional.of(Instant.ofEpochSecond(expirySeconds));
    }

    /// The bytes of the key and the value.
    public int size() {
      return key.size() + value.size();
    }

    /// `key=value`, with other than printable ASCII bytes as `\xHH`.
    @Override
    public String toString() {
      return Printable.of(key()) + "=" + Printable.of(value());
    }
  }

  /// A key was deleted, if it existed.
  final class Delete implements RawChange {
    private final ByteString key;

    Delete(ByteString key) {
      this.key = key;
    }

    /// A copy of the key.
    public byte[] key() {
      return key.toByteArray();
    }

    /// The key as text. Throws [IllegalStateException] if it is not UTF-8.
    public String keyString() {
      return Bytes.text(key, "key");
    }

    @Override
    public String toString() {
      return Printable.of(key()) + " deleted";
    }
  }

  /// All keys of a range were deleted. One deletion can come as several, for adjacent ranges.
  final class DeleteRange implements RawChange {
    private final Range range;

    DeleteRange(Range range) {
      this.range = range;
    }

    /// It lies within the watched range.
    public Range range() {
      return range;
    }

    @Override
    public String toString() {
      return range + " deleted";
    }
  }

  /// The whole content of a range, in place of changes that the watch may have missed. A key of the
  /// range that is not among the pairs does not exist.
  final class Image implements RawChange {
    private final Range range;
    private final List<Put> pairs;

    Image(Range range, List<Put> pairs) {
      this.range = range;
      this.pairs = List.copyOf(pairs);
    }

    /// It lies within the watched range.
    public Range range() {
      return range;
    }

    /// In key order. Without the last pair, they have less than 64 KiB.
    public List<Put> pairs() {
      return pairs;
    }

    @Override
    public String toString() {
      return range + " is " + pairs;
    }
  }
}
