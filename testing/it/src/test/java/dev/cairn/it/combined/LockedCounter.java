package dev.cairn.it.combined;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.client.lock.Locks;
import dev.cairn.client.typed.Codecs;
import dev.cairn.client.typed.TypedMap;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// A counter that only a lock protects: it is the greatest of the users' own keys, and is read and
/// written in separate transactions. Faults outlast the lease.
final class LockedCounter {
  static final String PREFIX = "locked/";

  private static final TypedMap<Integer, Long> COUNTS =
      TypedMap.of(
          PREFIX + "count/",
          Codecs.LONG_TEXT.map(Long::intValue, Integer::longValue),
          Codecs.LONG_TEXT);

  private final Map<Long, Long> tokenByCount = new TreeMap<>();

  Runnable workload(User user) {
    user.progress().expect("locked increments");
    var txn = user.client().txn();
    var locks =
        Locks.of(txn, "user " + user.number()).withPrefix(PREFIX).withLease(Duration.ofSeconds(3));
    return () ->
        locks
            .tryAcquire("counter")
            .ifPresent(lease -> {
              try (lease) {
                long next =
                    COUNTS.entries(txn.snapshot()).mapToLong(Map.Entry::getValue).max().orElse(0)
                        + 1;
                lease.execute(transaction -> COUNTS.put(transaction, user.number(), next));
                record(next, lease.fencingToken());
                user.progress().count("locked increments");
              }
            });
  }

  private synchronized void record(long count, long token) {
    assertThat(tokenByCount.put(count, token)).as("another holder that wrote %d", count).isNull();
    assertThat(List.copyOf(tokenByCount.values())).as("the tokens by count").isSorted();
  }
}
