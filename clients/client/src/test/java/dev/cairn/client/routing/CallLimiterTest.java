package dev.cairn.client.routing;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import dev.cairn.base.testing.ManualLoop;
import dev.cairn.client.routing.CallLimiter.Destination;
import dev.cairn.client.routing.CallLimiter.Kind;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import kvproto.errorpb.Error;
import org.junit.jupiter.api.Test;

final class CallLimiterTest {
  private final ManualLoop loop = new ManualLoop();
  private final CallLimiter limiter =
      new CallLimiter(CallLimiter.POLICY, loop.clock(), loop::schedule, ClientMetrics.NONE);

  @Test
  void functionsHaveABoundedNumberOfLimitsAndKeepTheirOwn() {
    var first = limiter.functionKind("first");
    assertThat(IntStream.range(0, 1_000).mapToObj(i -> limiter.functionKind("f" + i)).distinct())
        .hasSize(256)
        .doesNotContain(first);
    assertThat(limiter.functionKind("first")).isEqualTo(first);
  }

  @Test
  void overloadLowersTheLimitAndAQuotaDoesNot() {
    assertThat(limitAfterRefusals(1, /* isQuota= */ true))
        .isEqualTo(CallLimiter.POLICY.limitInitial());
    assertThat(limitAfterRefusals(2, /* isQuota= */ false))
        .isLessThan(CallLimiter.POLICY.limitInitial() / 2);
  }

  @Test
  void callsTakeTurnsOnlyWhileTheirValuesAreLarge() {
    var reads = new Destination(Kind.READ, 1, 1);
    var writes = new Destination(Kind.WRITE, 1, 1);
    limiter.onServed(reads, BytesValue.of(ByteString.copyFrom(new byte[1 << 20])));
    limiter.beforeWrite(writes, 1 << 20);
    assertThat(List.of(reads, writes, new Destination(Kind.READ, 2, 1)))
        .map(this::admitAll)
        .containsExactly(8L, 8L, 256L);

    IntStream.range(0, 16).forEach(_ -> limiter.onServed(reads, BytesValue.getDefaultInstance()));
    assertThat(admitAll(reads)).isEqualTo(256);
  }

  private long admitAll(Destination to) {
    return Stream.generate(() -> limiter.tryAcquire(to)).takeWhile(Objects::nonNull).count();
  }

  private int limitAfterRefusals(long store, boolean isQuota) {
    var destination = new Destination(Kind.WRITE, store, 1);
    var error = Error.newBuilder();
    error.getServerIsBusyBuilder().setCairnIsQuota(isQuota);
    int admitted = 0;
    for (int round = 0; round < 5; round++) {
      var permits =
          Stream.generate(() -> limiter.tryAcquire(destination))
              .takeWhile(Objects::nonNull)
              .toList();
      loop.advance(Duration.ofMillis(200));
      permits.forEach(permit -> permit.release(CallLimiter.resultOf(error.build())));
      admitted = permits.size();
    }
    return admitted;
  }
}
