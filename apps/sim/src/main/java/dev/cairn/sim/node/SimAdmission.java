package dev.cairn.sim.node;

import dev.cairn.base.admission.AdmissionPolicy;
import dev.cairn.base.admission.AdmissionQueue.Result;
import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Loop;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.ReplicatedKv;
import dev.cairn.engine.replicated.TimeDetails;
import dev.cairn.engine.replicated.WriteListener;
import dev.cairn.engine.replicated.WriteOutcome;
import dev.cairn.server.admission.BottleneckEstimator;
import dev.cairn.server.admission.Demand;
import dev.cairn.server.admission.MemoryQuota;
import dev.cairn.server.admission.ShedLoad;
import dev.cairn.server.admission.StoreAdmission;
import java.time.Duration;
import java.util.function.Consumer;
import kvproto.kvrpcpb.Context;

/// A store's production admission control, with limits that a few simulated clients reach.
public final class SimAdmission {
  private static final AdmissionPolicy POLICY =
      new AdmissionPolicy(4, 8, Duration.ofMillis(5), 8, /* knowsDeadlines= */ false);
  private static final long WAITING_BYTES_MAX = 64 << 20;

  private final StoreAdmission admission;
  private final Clock clock;

  SimAdmission(ReplicatedKv kv, Clock clock, Loop loop) {
    this.clock = clock;
    this.admission =
        new StoreAdmission(
            POLICY,
            new StoreAdmission.Dependencies(
                kv,
                clock,
                loop::schedule,
                () -> loop::execute,
                new MemoryQuota("waiting requests", WAITING_BYTES_MAX, clock),
                new ShedLoad(),
                BottleneckEstimator.DiskLoad.NONE));
  }

  StoreAdmission admission() {
    return admission;
  }

  /// Starts a raw write when it is admitted, or refuses it.
  public void write(Context context, Consumer<WriteListener> write, WriteListener done) {
    var stages = new TimeDetails(clock);
    admission.admit(
        new Demand(context, Demand.Kind.WRITE, "", Demand.Stage.UNKNOWN, 0, 0),
        stages,
        new StoreAdmission.Request() {
          @Override
          public void start(Consumer<Result> onEnd) {
            stages.during(() ->
                write.accept(outcome -> {
                  onEnd.accept(
                      outcome instanceof WriteOutcome.Refused ? Result.OTHER : Result.SERVED);
                  done.accept(outcome);
                }));
          }

          @Override
          public void refuse(RegionError error) {
            done.accept(new WriteOutcome.Refused(error));
          }

          @Override
          public boolean isCancelled() {
            return false;
          }
        });
  }
}
