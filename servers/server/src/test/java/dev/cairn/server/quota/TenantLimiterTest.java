package dev.cairn.server.quota;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.cairn.base.testing.ManualClock;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.server.admission.MemoryQuota;
import dev.cairn.server.rpc.RpcTable;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import kvproto.cairnpb.Tenant;
import kvproto.cairnpb.TenantShare;
import kvproto.kvrpcpb.CommitRequest;
import kvproto.kvrpcpb.CommitResponse;
import kvproto.kvrpcpb.RawGetRequest;
import kvproto.kvrpcpb.RawGetResponse;
import kvproto.kvrpcpb.RawPutRequest;
import kvproto.kvrpcpb.RawPutResponse;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class TenantLimiterTest {
  private static final ByteString KEY = ByteString.copyFromUtf8("r\0\0\7key");
  private static final Message PUT =
      RawPutRequest.newBuilder().setKey(KEY).setValue(ByteString.copyFrom(new byte[1012])).build();

  private final ManualClock clock = new ManualClock();
  private final List<Runnable> delayed = new ArrayList<>();
  private final MemoryQuota memory = new MemoryQuota("waiting", 64 << 20, clock);
  private final TenantLimiter limiter =
      new TenantLimiter(
          new TenantLimiter.Dependencies(
              clock, RawFormat.V2, () -> "app", memory, (_, task) -> delayed.add(task)),
          new PrometheusRegistry());
  private int served;
  private int rejected;

  @BeforeEach
  void setQuota() {
    limiter.update(
        List.of(
            TenantShare.newBuilder()
                .setTenant(Tenant.newBuilder().setKeyspace(7))
                .setUnitsPerSecond(200)
                .build()));
  }

  private void send(Message request, Message response) {
    limiter.admit(
        RpcTable.forRequest(request.getDescriptorForType()),
        request,
        new TenantLimiter.Limited() {
          @Override
          public void run(Consumer<Message> onResponse) {
            served++;
            onResponse.accept(response);
          }

          @Override
          public void reject(RegionError error) {
            rejected++;
          }
        });
  }

  @Test
  void tenTimesTheQuotaGetsTheQuota() {
    for (int i = 0; i < 100_000; i++) {
      clock.advance(Duration.ofMillis(1));
      send(PUT, RawPutResponse.getDefaultInstance());
    }
    delayed.forEach(Runnable::run);

    assertThat(served).as("puts of two units in 100 s").isBetween(10_000, 10_200);
    assertThat(served + rejected).isEqualTo(100_000);
    assertThat(memory.inFlightBytes()).isZero();
  }

  @Test
  void aLargeResponseIsPaidAfterwardsButCommitsAndOtherKeyspacesPass() {
    var get = RawGetRequest.newBuilder().setKey(KEY);
    send(
        get.build(),
        RawGetResponse.newBuilder().setValue(ByteString.copyFrom(new byte[20 << 20])).build());
    send(get.build(), RawGetResponse.getDefaultInstance());
    assertThat(rejected).isOne();

    send(CommitRequest.newBuilder().addKeys(KEY).build(), CommitResponse.getDefaultInstance());
    send(
        get.setKey(ByteString.copyFromUtf8("r\0\0\6key")).build(),
        RawGetResponse.getDefaultInstance());
    assertThat(served).isEqualTo(3);
  }

  @Test
  void aRequestIsExpectedToCostWhatItsKindDidBefore() {
    var get = RawGetRequest.newBuilder().setKey(KEY).build();
    var hundredUnits =
        RawGetResponse.newBuilder().setValue(ByteString.copyFrom(new byte[6400 << 10])).build();
    for (int i = 0; i < 100; i++) {
      send(get, hundredUnits);
    }

    assertThat(served + delayed.size()).isEqualTo(3);
  }

  /// Otherwise followers claim shares of the quota, which the leader then lacks.
  @Test
  void aRequestThatIsSentElsewhereIsFree() {
    var redirect = RawPutResponse.newBuilder();
    redirect.getRegionErrorBuilder().getNotLeaderBuilder().setRegionId(1);
    for (int i = 0; i < 1_000; i++) {
      send(PUT, redirect.build());
    }
    assertThat(served).isEqualTo(1_000);
    assertThat(limiter.takeUsage().getFirst().getThrottled()).isFalse();
  }

  /// A response without the error would look like a success.
  @Test
  void everyLimitedRpcCanCarryARegionError() {
    assertThat(RpcTable.rows())
        .filteredOn(limiter::appliesTo)
        .hasSizeGreaterThan(20)
        .allMatch(rpc -> rpc.method().getOutputType().findFieldByName("region_error") != null);
  }
}
