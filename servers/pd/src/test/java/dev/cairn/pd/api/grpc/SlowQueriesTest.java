package dev.cairn.pd.api.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.testing.ManualClock;
import dev.cairn.pd.api.admission.ResponseQuota;
import dev.cairn.pd.api.admission.ShedQueries;
import dev.cairn.pd.api.admission.SlowQueryExecutor;
import io.grpc.stub.StreamObserver;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import kvproto.pdpb.RequestHeader;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class SlowQueriesTest {
  private final ManualClock clock = new ManualClock();
  private final List<Object> events = new CopyOnWriteArrayList<>();
  private final SlowQueryExecutor pool =
      SlowQueryExecutor.open(
          SystemEnv.create().loops(),
          clock,
          new ShedQueries(new PrometheusRegistry(), clock),
          events::add);
  private final CompletableFuture<Void> release = new CompletableFuture<>();

  @AfterEach
  void drain() {
    release.complete(null);
    pool.close();
  }

  private void occupyThread() {
    var started = new CompletableFuture<Void>();
    assertThat(
            pool.tryExecute(() -> {
              started.complete(null);
              release.join();
            }))
        .isTrue();
    started.join();
  }

  @Test
  void queriesAreRefusedByMeasuredWaitAndNotByAnEarlierSlowQuery() {
    var slow = new CompletableFuture<Void>();
    assertThat(
            pool.tryExecute(() -> {
              clock.advance(Duration.ofSeconds(5));
              slow.complete(null);
            }))
        .isTrue();
    slow.join();
    occupyThread();
    for (int i = 0; i < 128; i++) {
      assertThat(pool.tryExecute(() -> {})).isTrue();
    }

    clock.advance(Duration.ofMillis(1_001));
    assertThat(pool.tryExecute(() -> {})).isFalse();

    release.complete(null);
    await().until(() -> pool.tryExecute(() -> {}));
  }

  @Test
  void aQueryThatTimesOutInTheQueueIsDropped() {
    occupyThread();
    var expired = submit("expired");
    var _ = submit("awaited");
    expired.timeoutNow();
    await().until(expired::isCancelled);

    drain();

    assertThat(events).containsExactly("awaited", "completed");
  }

  private ServiceRequestContext submit(String response) {
    var dispatcher =
        new RpcDispatcher(0, () -> true, new PdService.Threads(pool, pool), events::add);
    var context = ServiceRequestContext.of(HttpRequest.of(HttpMethod.POST, "/"));
    var _ = new ResponseQuota(256 << 20).attachTo(context);
    var out =
        new StreamObserver<String>() {
          @Override
          public void onNext(String value) {
            events.add(value);
          }

          @Override
          public void onError(Throwable thrown) {
            events.add(thrown);
          }

          @Override
          public void onCompleted() {
            events.add("completed");
          }
        };
    try (var _ = context.push()) {
      dispatcher.respondOnSlowQueryPool(RequestHeader.getDefaultInstance(), out, _ -> response);
    }
    return context;
  }
}
