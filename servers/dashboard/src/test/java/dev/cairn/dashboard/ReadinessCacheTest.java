package dev.cairn.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.testing.ManualClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class ReadinessCacheTest {
  private final ManualClock clock = new ManualClock();
  private final List<CompletableFuture<NodeReadiness>> requests = new ArrayList<>();
  private final ReadinessCache cache =
      new ReadinessCache(
          clock,
          _ -> {
            requests.add(new CompletableFuture<>());
            return requests.getLast();
          },
          Duration.ofMillis(250));

  private NodeReadiness read() {
    return cache.read(Set.of("node:1")).get("node:1");
  }

  @Test
  void aNodeThatDoesNotAnswerIsUnknownAndIsAskedOnce() {
    assertThat(read().ready()).isNull();
    clock.advance(Duration.ofSeconds(3));
    assertThat(read().error()).isEqualTo("waiting for a response");
    assertThat(requests).hasSize(1);
  }

  @Test
  void aResultIsShownWhileItIsRefreshedButNotOnceItIsOld() {
    read();
    requests.getLast().complete(ViewCluster.READY);
    assertThat(read()).isEqualTo(ViewCluster.READY);
    assertThat(requests).hasSize(1);

    clock.advance(Duration.ofSeconds(3));
    assertThat(read()).isEqualTo(ViewCluster.READY);
    assertThat(requests).hasSize(2);

    requests.getLast().complete(ViewCluster.READY);
    clock.advance(Duration.ofMinutes(1));
    assertThat(read().ready()).isNull();
  }

  @Test
  void aStatusAddressIsUsedOnlyIfItLeadsToTheStore() {
    assertThat(endpoint("h:1", "h:2")).isEqualTo(new StatusEndpoint.At("h:2"));
    assertThat(endpoint("h:1", "0.0.0.0:2")).isEqualTo(new StatusEndpoint.At("h:2"));
    assertThat(endpoint("localhost:1", "127.0.0.1:2"))
        .isEqualTo(new StatusEndpoint.At("127.0.0.1:2"));
    assertThat(endpoint("h:1", "127.0.0.1:2")).isInstanceOf(StatusEndpoint.Unreachable.class);
    assertThat(endpoint("h:1", "")).isInstanceOf(StatusEndpoint.Unreachable.class);
  }

  private static StatusEndpoint endpoint(String address, String statusAddress) {
    return StatusEndpoint.of(ViewCluster.store(1, address, statusAddress));
  }
}
