package dev.cairn.it.saga;

import dev.cairn.client.CairnClient;
import dev.cairn.client.saga.Coordinator;
import dev.cairn.client.saga.RunStatus;
import dev.cairn.client.saga.Saga;
import dev.cairn.client.saga.StepAction;
import dev.cairn.client.saga.StepContext;
import dev.cairn.client.saga.StepFailedException;
import dev.cairn.client.saga.Tcc;
import java.time.Duration;

/// The coordinator of the runs of all [KillPoint]s, as every process of the test defines it.
final class KillPointRuns {
  private final StepAction atKillPoint;
  private final Saga saga;
  private final Tcc tcc;
  private final Coordinator coordinator;

  KillPointRuns(CairnClient client, StepAction atKillPoint) {
    this.atKillPoint = atKillPoint;
    var newSaga = Saga.named("order");
    var newTcc = Tcc.named("transfer");
    for (int i = 0; i < KillPoint.STEPS; i++) {
      newSaga = newSaga.step("step" + i, action("apply" + i), action("cancel" + i));
      newTcc =
          newTcc.participant(
              "step" + i, action("apply" + i), action("confirm" + i), action("cancel" + i));
    }
    this.saga = newSaga;
    this.tcc = newTcc;
    this.coordinator =
        Coordinator.builder(client)
            .register(saga)
            .register(tcc)
            .lease(Duration.ofSeconds(3))
            .build();
  }

  Coordinator coordinator() {
    return coordinator;
  }

  RunStatus run(KillPoint point) {
    return coordinator.run(point.isTcc() ? tcc : saga, point.id(), point.effectsKey());
  }

  private StepAction action(String call) {
    return context -> perform(context, call);
  }

  private void perform(StepContext context, String call) throws Exception {
    var point =
        KillPoint.all().stream()
            .filter(one -> one.id().equals(context.runId()))
            .findAny()
            .orElseThrow();
    if (point.call().equals(call) && !point.isAfter()) {
      atKillPoint.run(context);
    }
    var key = context.inputString();
    context.transact(txn -> txn.put(key, txn.get(key).map(all -> all + " ").orElse("") + call));
    if (point.call().equals(call) && point.isAfter()) {
      atKillPoint.run(context);
    }
    if (point.fails() && call.equals("apply" + (KillPoint.STEPS - 1))) {
      throw new StepFailedException("declined");
    }
  }
}
