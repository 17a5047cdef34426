package dev.cairn.tools.bench.tpcc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class TpccRandomTest {
  private final TpccRandom draws = new TpccRandom(new SplittableRandom(7));

  @Test
  void numbersStayWithinTheTables() {
    for (int i = 0; i < 100_000; i++) {
      assertThat(draws.item()).isBetween(1, TpccLoader.ITEMS);
      assertThat(draws.customer()).isBetween(1, TpccLoader.CUSTOMERS);
    }
  }

  @Test
  void everyLastNameIsLoadedOnceAtLeast() {
    var names = new HashSet<String>();
    for (int customer = 1; customer <= 1_000; customer++) {
      names.add(draws.lastNameOf(customer));
    }
    assertThat(names).hasSize(1_000).contains("BARBARBAR", "EINGEINGEING", "OUGHTBARPRI");
    assertThat(names).contains(draws.lastName(), draws.lastNameOf(2_999));
  }

  @Test
  void aRemoteWarehouseIsNeverTheHomeWarehouse() {
    for (int i = 0; i < 1_000; i++) {
      assertThat(Terminal.remoteWarehouse(draws, 2, 3)).isIn(1, 3);
    }
  }
}
