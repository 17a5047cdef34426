package dev.cairn.pd.feature.backup;

import com.google.protobuf.ByteString;
import dev.cairn.rpc.placement.StoreToken;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.function.LongFunction;

/// Decides whether a caller is the store that it claims to be, without relying on TLS or roles.
///
/// It calls the store's registered address for the digest of its [StoreToken]. Thread-safe; never
/// blocks.
final class StoreVerifier {
  private final LongFunction<Optional<String>> addresses;
  private final DigestReader reader;

  /// The last read of each store. At most one runs for a store, whatever callers send.
  private final Map<Long, CompletableFuture<ByteString>> digests = new ConcurrentHashMap<>();

  /// Asks a store for the digest of its token.
  interface DigestReader {
    /// Does not block. The future always completes.
    CompletableFuture<ByteString> read(String address);
  }

  /// @param addresses finds the address of a store that is registered and not a tombstone
  StoreVerifier(LongFunction<Optional<String>> addresses, DigestReader reader) {
    this.addresses = addresses;
    this.reader = reader;
  }

  /// Completes normally: with the reason why the caller does not count as `store`, or with empty.
  CompletableFuture<Optional<String>> refusal(long store, StoreToken token) {
    var name = "store " + Long.toUnsignedString(store);
    var address = addresses.apply(store).orElse(null);
    if (address == null) {
      return CompletableFuture.completedFuture(Optional.of(name + " is not in the cluster"));
    }
    var claimed = token.digest();
    var known = digests.get(store);
    if (known != null
        && known.state() == Future.State.SUCCESS
        && known.resultNow().equals(claimed)) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    // The store may have been restarted since the last read.
    return digests
        .compute(store, (_, last) -> last == null || last.isDone() ? reader.read(address) : last)
        .handle((digest, failure) -> {
          if (failure != null) {
            return Optional.of(
                "PD cannot verify %s at its address %s (%s); PD must be able to connect to it"
                    .formatted(name, address, failure.getMessage()));
          }
          return digest.equals(claimed)
              ? Optional.empty()
              : Optional.of("the caller is not the process that serves " + name);
        });
  }
}
