package dev.cairn.compat.data;

import dev.cairn.client.CairnClient;
import dev.cairn.client.policy.RetryPolicy;
import dev.cairn.client.saga.Coordinator;
import dev.cairn.client.saga.Saga;
import dev.cairn.client.saga.StepAction;
import dev.cairn.client.saga.StepFailedException;
import dev.cairn.client.saga.Tcc;
import java.time.Duration;

/// A saga and a TCC transaction whose runs a release leaves in each of the five phases. Every call
/// that takes effect appends its name to the key `calls/RUN`, through the barrier.
final class ApplicationSagas {
  /// Ends a run without a progress write, as the death of its coordinator does.
  private static final class Crash extends Error {}

  final Coordinator coordinator;

  private final Saga saga;
  private final Tcc tcc;
  private final boolean faulty;

  /// @param faulty whether calls fail as the input of their run says
  ApplicationSagas(CairnClient client, boolean faulty) {
    this.faulty = faulty;
    saga =
        Saga.named("order")
            .step("stock", call("reserve"), call("release"))
            .step("payment", call("charge"), call("refund"));
    tcc = Tcc.named("transfer").participant("debit", call("try"), call("confirm"), call("cancel"));
    coordinator =
        Coordinator.builder(client)
            .register(saga)
            .register(tcc)
            .lease(Duration.ofSeconds(30))
            .retryPolicy(new RetryPolicy(0, RetryPolicy.DEFAULT.backoff()))
            .build();
  }

  /// Leaves one run in each phase, with the phase as its id.
  void writeRuns() {
    coordinator.run(saga, "completed", "no faults");
    coordinator.run(saga, "compensated", "fail charge");
    coordinator.run(saga, "compensating", "fail charge, fail release");
    coordinator.run(tcc, "confirming", "fail confirm");
    try {
      coordinator.run(saga, "running", "crash after charge");
    } catch (Crash expected) {
      return;
    }
    throw new IllegalStateException("the run did not stop in its second step");
  }

  private StepAction call(String name) {
    return step -> {
      if (faulty && step.inputString().contains("fail " + name)) {
        throw new StepFailedException(name + " failed");
      }
      var key = "calls/" + step.runId();
      step.transact(txn -> txn.put(key, (txn.get(key).orElse("") + " " + name).strip()));
      if (faulty && step.inputString().contains("crash after " + name)) {
        throw new Crash();
      }
    };
  }
}
