package dev.cairn.mvcc.read;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.mvcc.record.Lock;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ConcurrencyManagerTest {
  @Test
  void allLocksOfALargeCommandAreVisibleUntilItEnds() {
    var memory = new ConcurrencyManager();
    var keys = IntStream.range(100, 200).mapToObj(i -> Key.of("k" + i)).toList();
    var lock = Lock.of(Lock.Kind.PUT, keys.getFirst(), 10).build();
    try (var guard = memory.newLockGuard()) {
      keys.forEach(key -> guard.put(key, 10, _ -> lock));

      assertThat(keys).allMatch(key -> lock.equals(memory.getLock(key)));
      assertThat(memory.scanLocks(new KeyRange(keys.get(2), keys.get(90))).keySet())
          .containsExactlyElementsOf(keys.subList(2, 90));
    }
    assertThat(memory.scanLocks(KeyRange.ALL)).isEmpty();
  }
}
