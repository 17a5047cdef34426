package dev.cairn.sim.workload;

import dev.cairn.base.admission.AdmissionPolicy;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.client.Transactions;
import dev.cairn.client.error.UndeterminedException;
import dev.cairn.client.routing.CallLimiter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Starts more transactions at once than the client and the stores admit, with a short timeout.
/// Each writes two keys of its own. At the end, a committed one must have both, one that was
/// reported as not applied neither, and any other both or neither.
final class BurstWorkload implements Workload {
  private static final String INVARIANT = "a call under overload has the effect that it reports";
  private static final int BURSTS_MAX = 2;
  private static final int CALLS_MAX = 48;
  private static final int THINKS_MAX = 20;

  private final Client client;
  private final SimTxnCluster cluster;
  private final List<Call> calls = new ArrayList<>();

  private enum Outcome {
    COMMITTED,
    NOT_APPLIED,
    UNDETERMINED
  }

  private record Call(List<String> keys, Outcome outcome) {}

  BurstWorkload(Client client) {
    this.client = client;
    this.cluster = new SimTxnCluster(client, false);
  }

  @Override
  public void run() {
    for (int burst = 0; !client.control().isStopped(); client.think()) {
      if (burst < BURSTS_MAX && client.random().nextInt(THINKS_MAX) == 0) {
        runBurst(burst++);
      }
    }
    if (!calls.isEmpty()) {
      check(readAll());
    }
  }

  private void runBurst(int burst) {
    var random = client.random();
    int limit = (int) random.logUniform(2, 2 * CALLS_MAX);
    var limits =
        new AdmissionPolicy(1, limit, Duration.ofMillis(5), CALLS_MAX, /* knowsDeadlines= */ true);
    var txn =
        SimTxnClient.publicApi(
            client, cluster, Duration.ofMillis(random.logUniform(10, 500)), limits);
    var tasks = new ArrayList<Runnable>();
    for (int i = 0; i < CALLS_MAX; i++) {
      var name = "/burst/" + burst + "-" + i;
      var keys =
          List.of(
              "a" + name + "x",
              (char) ('a' + random.nextInt(client.cluster().topology().regions())) + name + "y");
      tasks.add(() -> calls.add(new Call(keys, write(txn, keys))));
    }
    cluster.runInParallel(tasks);
  }

  private Outcome write(Transactions txn, List<String> keys) {
    try (var transaction =
        client.random().nextBoolean(0.3) ? txn.beginPessimistic() : txn.begin()) {
      if (client.random().nextBoolean(0.5)) {
        var _ = transaction.get(keys.getFirst());
      }
      keys.forEach(key -> transaction.put(key, "written"));
      transaction.commit();
      return Outcome.COMMITTED;
    } catch (UndeterminedException _) {
      return Outcome.UNDETERMINED;
    } catch (CairnException failure) {
      if (failure.code() == ErrorCode.BUG) {
        throw failure;
      }
      return Outcome.NOT_APPLIED;
    }
  }

  /// Tries until it succeeds. The run fails if that takes too long after the faults have ended.
  private Map<String, String> readAll() {
    var keys = calls.stream().flatMap(call -> call.keys.stream()).toArray(String[]::new);
    var txn = SimTxnClient.publicApi(client, cluster, Duration.ofSeconds(10), CallLimiter.POLICY);
    while (true) {
      var found = SimTxnClient.attempt(() -> txn.snapshot().batchGet(keys));
      if (found.isPresent()) {
        return found.get();
      }
      client.think();
    }
  }

  private void check(Map<String, String> found) {
    for (var call : calls) {
      long present = call.keys.stream().filter(found::containsKey).count();
      boolean holds =
          switch (call.outcome) {
            case COMMITTED -> present == call.keys.size();
            case NOT_APPLIED -> present == 0;
            case UNDETERMINED -> present == 0 || present == call.keys.size();
          };
      if (!holds) {
        client.cluster().reportViolation(INVARIANT, call + " has " + present + " of its keys");
        return;
      }
    }
  }
}
