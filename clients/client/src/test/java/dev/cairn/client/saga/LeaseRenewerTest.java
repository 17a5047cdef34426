package dev.cairn.client.saga;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class LeaseRenewerTest {
  private final MemoryCluster cluster = new MemoryCluster();

  @Test
  void onlyRenewalsClaimTheReserveOfAQuota() {
    var saga =
        Saga.named("order").step("wait", _ -> cluster.pause(Duration.ofSeconds(15)), _ -> {});
    var coordinator = Coordinator.builder(cluster.client()).register(saga).build();

    assertThat(coordinator.run(saga, "1", "").state()).isEqualTo(RunState.COMPLETED);
    assertThat(cluster.requestSources)
        .filteredOn(source -> !source.isEmpty())
        .containsExactly("cairn_lease_renewal", "cairn_lease_renewal");
  }
}
