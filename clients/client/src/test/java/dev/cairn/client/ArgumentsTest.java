package dev.cairn.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.cairn.client.policy.BackoffPolicy;
import dev.cairn.client.policy.CircuitBreakerPolicy;
import dev.cairn.client.policy.RetryPolicy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Invalid arguments throw at once and name their cause.
final class ArgumentsTest {
  @RegisterExtension final FakeCluster cluster = new FakeCluster();

  @Test
  void addresses() {
    for (var address :
        List.of("", "localhost", "localhost:port", "localhost:70000", "a b:1", "localhost:1,")) {
      assertThatIllegalArgumentException()
          .as(address)
          .isThrownBy(() -> CairnClient.builder(address))
          .withMessageContaining("host:port");
    }
    assertThatIllegalArgumentException()
        .isThrownBy(() -> CairnClient.connect("https://" + cluster.pd.address()))
        .withMessageContaining("needs TLS");
  }

  @Test
  void settings(@TempDir Path directory) {
    var builder = CairnClient.builder(cluster.pd.address());
    assertThatIllegalArgumentException()
        .isThrownBy(() -> builder.timeout(Duration.ZERO))
        .withMessageContaining("timeout");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> builder.ioThreads(0))
        .withMessageContaining("ioThreads");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> builder.keyspace(""))
        .withMessageContaining("keyspace");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> builder.tls(directory.resolve("missing.pem")).connect())
        .withMessageContaining("missing.pem");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> builder.apiVersion(ApiVersion.V1).keyspace("shop").connect())
        .withMessageContaining("needs API V2");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new RetryPolicy(-1, BackoffPolicy.DEFAULT));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new BackoffPolicy(Duration.ofSeconds(2), Duration.ofSeconds(1)));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new CircuitBreakerPolicy(3, Duration.ofSeconds(-1)));
  }

  @Test
  void keysRangesAndTtls() {
    var raw = cluster.connect().raw();
    assertThatIllegalArgumentException()
        .isThrownBy(() -> raw.put("\ud800", "1"))
        .withMessageContaining("surrogate");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> raw.put("a", "1", Duration.ZERO))
        .withMessageContaining("ttl");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Range.of("b", "a"))
        .withMessageContaining("after its end");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> raw.scan(Range.all()).limit(-1))
        .withMessageContaining("limit");
    assertThat(cluster.store.requests).isEmpty();
  }

  @Test
  void emptyRangeDeletesNothing() {
    cluster.connect().raw().deleteRange(Range.of("", ""));
    assertThat(cluster.store.requests).isEmpty();
  }

  @Test
  void ttlIsRoundedUp() {
    cluster.connect().raw().put("a", "1", Duration.ofMillis(1));
    assertThat(cluster.store.requests.getFirst().getRawPut().getTtl()).isEqualTo(1);
  }

  @Test
  void snapshotInTheFutureIsRefusedBecauseItsReadsWouldNotRepeat() {
    var txn = cluster.connect().txn();
    long now = txn.timestamp();
    assertThat(txn.snapshotAt(now).timestamp()).isEqualTo(now);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> txn.snapshotAt(now + (1L << 30)))
        .withMessageContaining("future");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> txn.snapshotAt(5))
        .withMessageContaining("not a timestamp");
  }
}
