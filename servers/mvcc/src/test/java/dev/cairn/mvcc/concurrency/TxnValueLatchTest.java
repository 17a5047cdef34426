package dev.cairn.mvcc.concurrency;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.mvcc.concurrency.TxnValueLatch.Side;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class TxnValueLatchTest {
  private final TxnValueLatch latch = new TxnValueLatch();
  private final List<String> started = new ArrayList<>();

  private void acquire(long region, Side side, String name) {
    latch.acquire(region, side, () -> started.add(name));
  }

  @Test
  void theTwoKindsTakeTurns() {
    acquire(1, Side.TRANSACTION, "t1");
    acquire(1, Side.TRANSACTION, "t2");
    acquire(1, Side.RAW, "r1");
    acquire(1, Side.TRANSACTION, "t3");
    acquire(1, Side.RAW, "r2");
    latch.release(1);
    assertThat(started).containsExactly("t1", "t2");

    latch.release(1);
    latch.release(1);
    assertThat(started).containsExactly("t1", "t2", "r1", "r2");

    latch.release(1);
    latch.release(1);
    acquire(1, Side.RAW, "r3");
    assertThat(started).containsExactly("t1", "t2", "r1", "r2", "t3", "r3");
  }

  @Test
  void regionsAreIndependent() {
    acquire(1, Side.RAW, "r");
    acquire(2, Side.TRANSACTION, "t");

    assertThat(started).containsExactly("r", "t");
  }
}
