package dev.cairn.http.route;

import dev.cairn.base.tso.Timestamps;
import dev.cairn.client.KvTransaction;
import dev.cairn.client.Range;
import dev.cairn.client.Transactions;
import dev.cairn.client.typed.Codecs;
import dev.cairn.client.typed.TypedMap;
import dev.cairn.http.wire.ApiError;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The result of a transaction with an idempotency key, which that transaction writes itself. Of
/// two copies of a request, only one can therefore commit.
///
/// ```
/// "cairn/http/receipt/" ID = JSON {expiresMillis, fingerprint, result: {error, message}}
/// ```
///
/// @param id a hash in hex
/// @param fingerprint of the request's content
record Receipt(String id, String fingerprint) {
  private static final Logger log = LoggerFactory.getLogger(Receipt.class);
  private static final String PREFIX = "cairn/http/receipt/";
  private static final TypedMap<String, Stored> RECEIPTS =
      TypedMap.of(PREFIX, Codecs.STRING, Codecs.json(Stored.class));
  private static final Duration LIFE_TIME = Duration.ofDays(1);
  private static final int SWEPT_MAX = 64;

  /// @param error null for a success
  record Result(@Nullable ApiError error, String message) {
    static final Result SUCCESS = new Result(null, "");

    void throwIfFailed() {
      if (error != null) {
        throw error.because(message);
      }
    }
  }

  /// @param expiresMillis by PD's timestamps
  private record Stored(long expiresMillis, String fingerprint, Result result) {}

  Optional<Result> find(KvTransaction txn) {
    var stored = RECEIPTS.get(txn, id);
    if (stored.isPresent() && !stored.get().fingerprint.equals(fingerprint)) {
      throw ApiError.IDEMPOTENCY_KEY_REUSED.because(
          "a different request has used this idempotency_key");
    }
    return stored.map(Stored::result);
  }

  void save(KvTransaction txn, Result result) {
    RECEIPTS.put(txn, id, new Stored(nowMillis(txn) + LIFE_TIME.toMillis(), fingerprint, result));
  }

  /// One receipt in 16 has the 64 that follow it checked in the background. Ids are evenly spread,
  /// so under a steady load about a quarter of the stored receipts are expired.
  void deleteSomeExpired(Transactions transactions) {
    if (id.endsWith("0")) {
      var _ =
          transactions
              .transactAsync(this::deleteExpired)
              .exceptionally(failure -> {
                log.atDebug().setCause(failure).log("cannot delete expired receipts");
                return 0;
              });
    }
  }

  int deleteExpired(KvTransaction txn) {
    var following = txn.scan(Range.of(PREFIX + id, PREFIX + "g")).limit(SWEPT_MAX);
    var expired =
        RECEIPTS
            .entries(following)
            .filter(entry -> entry.getValue().expiresMillis < nowMillis(txn))
            .toList();
    expired.forEach(entry -> RECEIPTS.delete(txn, entry.getKey()));
    return expired.size();
  }

  private static long nowMillis(KvTransaction txn) {
    return Timestamps.physicalMillis(txn.startTimestamp());
  }
}
