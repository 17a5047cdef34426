package dev.cairn.functions.run;

import com.google.common.hash.Hashing;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.functions.StoreFunction;
import java.util.List;
import java.util.function.Consumer;
import kvproto.cairnpb.FunctionCall;
import org.jspecify.annotations.Nullable;

/// A request to run a function.
///
/// @param ranges the keys that it may use, as in the request: at least one, all in one keyspace
/// @param caller the name in the caller's certificate; empty without one
/// @param onExpired gets the stored key of each expired pair that the call passes
/// @param writeRefusal why the call fails if it writes; null if it may
public record Call(
    String name,
    StoreFunction function,
    List<KeyRange> ranges,
    FunctionCall input,
    String caller,
    Consumer<Key> onExpired,
    @Nullable String writeRefusal) {
  public Call {
    ranges = List.copyOf(ranges);
  }

  /// A copy that fails with `reason` if it writes.
  public Call withWriteRefusal(String reason) {
    return new Call(name, function, ranges, input, caller, onExpired, reason);
  }

  boolean needsReceipt() {
    return !input.getReadOnly() && !input.getRequestId().isEmpty();
  }

  /// Tells a repeat of this call from another call with the same request id.
  ///
  /// @param skippedBytes of each key; without the keyspace, it also holds in a standby with other
  ///   ids
  long fingerprint(int skippedBytes) {
    var hasher =
        Hashing.murmur3_128()
            .newHasher()
            .putInt(name.length())
            .putUnencodedChars(name)
            .putInt(caller.length())
            .putUnencodedChars(caller)
            .putInt(ranges.size());
    for (var range : ranges) {
      for (var key : List.of(range.start(), range.end())) {
        int offset = Math.min(skippedBytes, key.length());
        int length = key.length() - offset;
        hasher.putInt(length).putBytes(key.bytes(), offset, length);
      }
    }
    return hasher.putBytes(input.getArgument().asReadOnlyByteBuffer()).hash().asLong();
  }
}
