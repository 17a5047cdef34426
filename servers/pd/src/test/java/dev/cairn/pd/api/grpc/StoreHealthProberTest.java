package dev.cairn.pd.api.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.env.SystemEnv;
import dev.cairn.rpc.tls.Tls;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class StoreHealthProberTest {
  @Test
  void storeWithAnUnusableAddressIsNotServing() {
    var answered = new CompletableFuture<Set<Long>>();
    try (var probes = new StoreHealthProber(SystemEnv.create(), Tls.NONE)) {
      var addresses = Map.of(1L, "no-port", 2L, "under_score:20160", 3L, "127.0.0.1:1");
      probes.probe(addresses, Duration.ofSeconds(5), answered::complete);
      assertThat(answered.join()).isEmpty();
    }
  }
}
