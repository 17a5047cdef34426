package dev.cairn.client.txn;

import com.google.common.hash.HashCode;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import dev.cairn.client.error.ConflictException;
import dev.cairn.client.routing.BatchGetParts;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import kvproto.kvrpcpb.KvPair;
import org.jspecify.annotations.Nullable;

/// What a serializable transaction has read from its snapshot. It keeps a hash of each result, so
/// its size does not depend on the values. Not thread-safe.
final class RecordedReads {
  /// One further pair shows a phantom. More show the locks of competing transactions together, so
  /// that all but the youngest fail at once instead of waiting for each other.
  private static final int EXTRA_PAIRS = 256;

  private static final ByteString ZERO_BYTE = ByteString.copyFrom(new byte[1]);

  private final Map<ByteString, HashCode> keys = new LinkedHashMap<>();
  private final Set<RangeRead> ranges = new LinkedHashSet<>();

  private @Nullable RangeRead validatedRange;
  private @Nullable Conflict conflict;

  /// Why a validation has failed.
  ///
  /// @param key the key that was read, or the first possible key of the range that is not empty
  /// @param hasYielded whether the other transaction was still committing
  record Conflict(ByteString key, boolean hasYielded) {}

  /// A range and all its pairs, in the order of the scan.
  private record RangeRead(
      ByteString from, ByteString to, boolean reverse, int count, HashCode hash) {}

  /// `value` is null for a key that does not exist.
  void addKey(ByteString key, @Nullable ByteString value) {
    keys.put(key, hash(value));
  }

  /// Records a scan of the snapshot.
  ///
  /// @param lastKey where a limit has ended the result, or null if the range has; nothing beyond it
  ///   counts as read
  /// @param fetched the snapshot's pairs, at least up to there
  void addScan(
      ByteString from,
      ByteString to,
      boolean reverse,
      @Nullable ByteString lastKey,
      List<KvPair> fetched) {
    if (lastKey == null) {
      ranges.add(new RangeRead(from, to, reverse, fetched.size(), hash(fetched)));
      return;
    }
    var ascending = ByteString.unsignedLexicographicalComparator();
    var order = reverse ? ascending.reversed() : ascending;
    var read =
        fetched.stream().takeWhile(pair -> order.compare(pair.getKey(), lastKey) <= 0).toList();
    ranges.add(
        new RangeRead(
            reverse ? lastKey : from,
            reverse ? to : lastKey.concat(ZERO_BYTE),
            reverse,
            read.size(),
            hash(read)));
  }

  /// Drops the reads of keys whose prewrite fails anyway if they have changed.
  void removeKeys(Set<ByteString> checkedByPrewrite) {
    keys.keySet().removeAll(checkedByPrewrite);
  }

  boolean isEmpty() {
    return keys.isEmpty() && ranges.isEmpty();
  }

  /// Repeats all reads, and throws [ConflictException] if one has another result.
  ///
  /// @param snapshot gives the later snapshot, with the time that is left
  void validate(Supplier<Snapshot> snapshot) {
    validatedRange = null;
    for (var part : BatchGetParts.of(keys.keySet(), some -> snapshot.get().getAll(some))) {
      for (var key : part.keys()) {
        if (!hash(part.found().get(key)).equals(keys.get(key))) {
          onConflict(key, false);
          throw conflict("key " + KeyErrorMapper.formatKey(key));
        }
      }
    }
    for (var range : ranges) {
      validatedRange = range;
      if (!reread(range, snapshot).equals(range.hash)) {
        onConflict(range.from, false);
        throw conflict(
            "the range from "
                + KeyErrorMapper.formatKey(range.from)
                + " to "
                + (range.to.isEmpty() ? "the end" : KeyErrorMapper.formatKey(range.to)));
      }
    }
  }

  private static HashCode reread(RangeRead range, Supplier<Snapshot> snapshot) {
    var hasher = Hashing.sha256().newHasher();
    var cursor = snapshot.get().cursor(range.from, range.to, range.reverse);
    for (int count = 0; count <= range.count && !cursor.isDone(); ) {
      var page = snapshot.get().scanPage(cursor, range.count + EXTRA_PAIRS - count);
      add(hasher, page.consume(cursor));
      count += page.pairs().size();
    }
    return hasher.hash();
  }

  /// Records that the validation in progress fails at `key`.
  void onConflict(ByteString key, boolean hasYielded) {
    var first = validatedRange == null ? key : validatedRange.from;
    conflict = new Conflict(first.isEmpty() ? ZERO_BYTE : first, hasYielded);
  }

  @Nullable Conflict lastConflict() {
    return conflict;
  }

  private static ConflictException conflict(String what) {
    return new ConflictException(
        "read conflict: another transaction has changed " + what + " since it was read", null);
  }

  private static HashCode hash(@Nullable ByteString value) {
    var hasher = Hashing.sha256().newHasher();
    if (value != null) {
      add(hasher, value);
    }
    return hasher.hash();
  }

  private static HashCode hash(List<KvPair> pairs) {
    var hasher = Hashing.sha256().newHasher();
    add(hasher, pairs);
    return hasher.hash();
  }

  private static void add(Hasher hasher, List<KvPair> pairs) {
    for (var pair : pairs) {
      add(hasher, pair.getKey());
      add(hasher, pair.getValue());
    }
  }

  private static void add(Hasher hasher, ByteString bytes) {
    hasher.putInt(bytes.size()).putBytes(bytes.toByteArray());
  }
}
