package dev.cairn.mvcc.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.ReadIntent;
import dev.cairn.engine.replicated.Region;
import dev.cairn.mvcc.read.ConcurrencyManager;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.mvcc.record.StoredKeys;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Runs on the leader of the Region from `b` to `m`.
final class ReplicaReadLockCheckerTest {
  private static final Region REGION =
      new Region(1, new KeyRange(stored("b"), stored("m")), new Epoch(1, 1), List.of());

  private final ConcurrencyManager memory = new ConcurrencyManager();
  private final ReplicaReadLockChecker guard = new ReplicaReadLockChecker(memory);

  private static Key stored(String key) {
    return StoredKeys.of(Key.of(key).bytes());
  }

  private static Lock lock(long startTs, long minCommitTs) {
    return Lock.of(Lock.Kind.PUT, Key.of("c"), startTs).minCommitTs(minCommitTs).build();
  }

  private boolean reads(long timestamp, KeyRange... ranges) {
    return guard.obstacle(REGION, new ReadIntent(timestamp, List.of(ranges))) == null;
  }

  private static KeyRange range(String start, String end) {
    return new KeyRange(stored(start), end.isEmpty() ? Key.EMPTY : stored(end));
  }

  @Test
  void asyncCommitIsAboveTheReplicaReadTs() {
    assertThat(reads(50, range("c", "d"))).isTrue();
    try (var held = memory.newLockGuard()) {
      assertThat(held.put(stored("c"), 40, bound -> lock(40, bound)).minCommitTs()).isEqualTo(51);
      assertThat(reads(50, range("c", "d"))).isTrue();
    }
  }

  @Test
  void readIsBlockedByALockThatMayCommitEarlier() {
    try (var held = memory.newLockGuard()) {
      held.put(stored("c"), 40, bound -> lock(40, bound));
      var why = guard.obstacle(REGION, new ReadIntent(50, List.of(range("c", "d"))));
      assertThat(why).isNotNull();
      var locked = ReplicaReadLockChecker.toKeyError(why).getLocked();
      assertThat(locked.getKey().toStringUtf8()).isEqualTo("c");
      assertThat(locked.getLockVersion()).isEqualTo(40);
    }
    assertThat(reads(50, range("c", "d"))).isTrue();
  }

  @Test
  void locksOutsideTheRangesOrRegionAreIgnored() {
    try (var held = memory.newLockGuard()) {
      held.put(stored("c"), 40, bound -> lock(40, bound));
      held.put(stored("x"), 40, bound -> lock(40, bound));
      assertThat(reads(50, range("b", "c"), range("d", ""))).isTrue();
      assertThat(reads(50, range("d", "e"), range("b", ""))).isFalse();
    }
  }

  @Test
  void readWithoutRangesOnlyUpdatesMaxTs() {
    try (var held = memory.newLockGuard()) {
      held.put(stored("c"), 40, bound -> lock(40, bound));
      assertThat(reads(50)).isTrue();
      assertThat(memory.maxTs()).isEqualTo(50);
    }
  }
}
