package dev.cairn.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.admission.AdmissionQueue.Result;
import dev.cairn.base.testing.ManualLoop;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.TimeDetails;
import dev.cairn.server.admission.Bottleneck;
import dev.cairn.server.admission.Demand;
import dev.cairn.server.admission.Demand.Kind;
import dev.cairn.server.admission.Demand.Stage;
import dev.cairn.server.admission.MemoryQuota;
import dev.cairn.server.admission.ShedLoad;
import dev.cairn.server.admission.StoreAdmission;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import kvproto.kvrpcpb.CommandPri;
import kvproto.kvrpcpb.Context;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Admission in virtual time, in front of a link that replicates 1 MiB per second.
final class StoreAdmissionTest {
  private static final int LARGE = 80 << 10;

  private final ManualLoop loop = new ManualLoop();
  private final ShedLoad shed = new ShedLoad();
  private final MemoryQuota memory = new MemoryQuota("requests", 64 << 20, loop.clock());
  private boolean isDiskBehind;
  private final StoreAdmission admission =
      new StoreAdmission(
          StoreAdmission.POLICY,
          new StoreAdmission.Dependencies(
              new ScriptedKv(),
              loop.clock(),
              loop::schedule,
              () -> loop::execute,
              memory,
              shed,
              _ -> isDiskBehind));
  private final List<Call> started = new ArrayList<>();
  private long linkBusyUntil;

  private final class Call implements StoreAdmission.Request {
    final TimeDetails stages = new TimeDetails(loop.clock());
    final int bytes;
    boolean isServed;
    boolean isCancelled;
    RegionError error;

    Call(Context.Builder context, Kind kind, Stage stage, long startTs, int bytes) {
      this.bytes = bytes;
      admission.admit(
          new Demand(context.build(), kind, context.getRequestSource(), stage, startTs, bytes),
          stages,
          this);
    }

    @Override
    public void start(Consumer<Result> onEnd) {
      started.add(this);
      long now = loop.clock().monotonicNanos();
      linkBusyUntil = Math.max(now, linkBusyUntil) + bytes * 1_000_000_000L / (1 << 20);
      loop.schedule(
          Duration.ofNanos(linkBusyUntil - now),
          () -> {
            isServed = true;
            onEnd.accept(Result.SERVED);
          });
    }

    @Override
    public void refuse(RegionError reason) {
      error = reason;
    }

    @Override
    public boolean isCancelled() {
      return isCancelled;
    }
  }

  private static Context.Builder context() {
    return Context.newBuilder().setRegionId(1).setMaxExecutionDurationMs(3_000);
  }

  private Call write(Context.Builder context, int bytes) {
    return new Call(context, Kind.WRITE, Stage.UNKNOWN, 0, bytes);
  }

  private void fillTheLimit() {
    for (int i = 0; i < StoreAdmission.POLICY.limitInitial(); i++) {
      write(context(), 100);
    }
    started.clear();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 200})
  void aBurstOfLargeWritesLeavesNoBacklogAndNamesItsBottleneck(int regions) {
    for (int i = 0; i < 3_000; i++) {
      write(context().setRegionId(1 + i % regions), LARGE);
      loop.advance(Duration.ofMillis(5));
    }
    assertThat(started).filteredOn(call -> call.isServed).hasSizeGreaterThan(180);
    loop.advance(Duration.ofSeconds(2));
    var next = write(context(), LARGE);
    loop.advance(Duration.ofSeconds(1));
    assertThat(next.isServed).isTrue();
    assertThat(shed.total(Bottleneck.REPLICATION)).isGreaterThan(2_500);
    assertThat(memory.inFlightBytes()).isZero();
  }

  @Test
  void aSlowFunctionDoesNotHoldBackAnother() {
    for (int i = 0; i < 1_000; i++) {
      var _ = new Call(context().setRequestSource("slow"), Kind.FUNCTION, Stage.UNKNOWN, 0, 1);
    }
    var other = new Call(context().setRequestSource("add"), Kind.FUNCTION, Stage.UNKNOWN, 0, 1);
    assertThat(started).hasSizeLessThan(1_000).contains(other);
  }

  @Test
  void commitsAndReadsPassAndBegunTransactionsGoBeforeNewAndLowPriorityWork() {
    fillTheLimit();
    var low = write(context().setPriority(CommandPri.Low), 1);
    var fresh = write(context(), 1);
    var read = new Call(context(), Kind.POINT_READ, Stage.UNKNOWN, 7, 1);
    var begun = new Call(context(), Kind.WRITE, Stage.UNKNOWN, 7, 1);
    var commit = new Call(context(), Kind.WRITE, Stage.SETTLING, 0, 1);
    assertThat(started).containsExactly(read, commit);
    loop.advance(Duration.ofSeconds(4));
    assertThat(started).containsExactly(read, commit, begun, fresh, low);
    assertThat(begun.stages.isPastDeadline()).isTrue();
    assertThat(commit.stages.isPastDeadline()).isFalse();
  }

  @Test
  void expiredAndCancelledRequestsNeverStart() {
    fillTheLimit();
    var expired = write(context().setMaxExecutionDurationMs(10), 1);
    var cancelled = write(context(), 1);
    cancelled.isCancelled = true;
    loop.clock().advance(Duration.ofMillis(20));
    loop.advance(Duration.ofSeconds(1));
    assertThat(started).isEmpty();
    assertThat(List.of(expired.error, cancelled.error))
        .hasOnlyElementsOfType(RegionError.ServerBusy.class);
  }

  @Test
  void callsThatClientsHaveShedCountOnlyIfTheStoreIsTheirBottleneck() {
    write(context().setCairnShedCalls(5), 1);
    isDiskBehind = true;
    write(context().setCairnShedCalls(7), 1);
    assertThat(shed.total(Bottleneck.UNKNOWN)).isZero();
    assertThat(shed.total(Bottleneck.DISK)).isEqualTo(7);
  }
}
