package dev.cairn.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.mvcc.record.Lock;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Runs random requests of several transactions on one key, and compares each result and the stored
/// lock with a model of a readers-writer lock.
final class SharedLockModelTest {
  private static final String KEY = "k";

  @Test
  void storeAgreesWithTheModel() {
    for (int seed = 0; seed < 30; seed++) {
      new Run(seed).run();
    }
  }

  private static final class Run {
    private final SingleRegionStore region = new SingleRegionStore();
    private final List<Long> running = new ArrayList<>();

    /// Maps each holder to whether it has prewritten.
    private final TreeMap<Long, Boolean> holders = new TreeMap<>();

    private final int seed;
    private final Random random;
    private boolean exclusive;
    private boolean shrinkOnly;
    private String value = "initial";
    private long now = 10;

    Run(int seed) {
      this.seed = seed;
      this.random = new Random(seed);
    }

    void run() {
      region.txn(1).prewrites(KEY, value).commitsAt(2);
      for (int step = 0; step < 200; step++) {
        while (running.size() < 4) {
          running.add(++now);
        }
        long startTs = running.get(random.nextInt(running.size()));
        step(startTs, region.txn(startTs).primary("p").forUpdate(++now));
        if (holders.isEmpty()) {
          exclusive = false;
          shrinkOnly = false;
        }
        compare("seed " + seed + ", step " + step);
      }
    }

    private void step(long startTs, TestTxn txn) {
      boolean prewritten = holders.getOrDefault(startTs, false);
      switch (random.nextInt(10)) {
        case 0, 1, 2 -> share(startTs, txn, prewritten);
        case 3 -> lock(startTs, txn, prewritten);
        case 4, 5 -> prewrite(startTs, txn);
        case 6, 7 -> {
          if (prewritten) {
            assertThat(random.nextBoolean() ? txn.commit(++now, KEY) : txn.resolve(++now, KEY))
                .isEmpty();
            value = exclusive ? "of " + startTs : value;
            finish(startTs);
          }
        }
        case 8 -> {
          txn.unlocks(now, KEY);
          holders.remove(startTs, false);
        }
        default -> {
          txn.rollsBack(KEY);
          assertThat(txn.shareError(KEY)).isNotEmpty();
          finish(startTs);
        }
      }
    }

    private void finish(long startTs) {
      holders.remove(startTs);
      running.remove(Long.valueOf(startTs));
    }

    private void share(long startTs, TestTxn txn, boolean prewritten) {
      boolean blocked = !holders.containsKey(startTs) && (exclusive || shrinkOnly);
      String expected = blocked ? lockedFor(startTs) : "";
      assertThat(txn.shareError(KEY))
          .as("seed " + seed)
          .isEqualTo(prewritten ? "LockTypeNotMatch" : expected);
      if (!blocked) {
        holders.putIfAbsent(startTs, false);
      }
    }

    private void lock(long startTs, TestTxn txn, boolean prewritten) {
      boolean blocked = holders.size() > (holders.containsKey(startTs) ? 1 : 0);
      String expected = blocked ? lockedFor(startTs) : "";
      assertThat(txn.lockError(KEY))
          .as("seed " + seed)
          .isEqualTo(prewritten ? "LockTypeNotMatch" : expected);
      if (!prewritten) {
        shrinkOnly = blocked && !exclusive;
        if (!blocked) {
          exclusive = true;
          holders.put(startTs, false);
        }
      }
    }

    private void prewrite(long startTs, TestTxn txn) {
      if (holders.containsKey(startTs)) {
        (exclusive ? txn.putLocked(KEY, "of " + startTs) : txn.keepShared(KEY)).prewrites();
        holders.put(startTs, true);
      } else if (!holders.isEmpty()) {
        assertThat(txn.keepShared(KEY).prewriteError())
            .as("seed " + seed)
            .isEqualTo("PessimisticLockNotFound");
      }
    }

    private String lockedFor(long startTs) {
      var others = holders.keySet().stream().filter(holder -> holder != startTs).toList();
      return exclusive ? "locked by " + others.getFirst() : "shared by " + others;
    }

    private void compare(String position) {
      var stored = new TreeMap<Long, Boolean>();
      Lock lock = region.lockOn(KEY);
      if (lock != null) {
        lock.holders().forEach(holder -> stored.put(holder.startTs(), !holder.isPessimistic()));
        assertThat(lock.isShared()).as(position).isEqualTo(!exclusive);
        assertThat(lock.shared().shrinkOnly()).as(position).isEqualTo(shrinkOnly);
      }
      assertThat(stored).as(position).isEqualTo(holders);
      if (!exclusive) {
        region.readAt(++now).finds(KEY, value);
      }
    }
  }
}
