package dev.cairn.sim.workload;

import dev.cairn.sim.history.RegisterCall;
import dev.cairn.sim.history.RegisterOperation;
import dev.cairn.sim.history.RegisterOutcome;
import dev.cairn.sim.node.SimulatedCluster;
import dev.cairn.sim.trace.TraceEvent.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Records the register history of one run.
public final class RegisterRecorder {
  private final SimulatedCluster cluster;
  private final List<RegisterOperation> operations = new ArrayList<>();
  private final Map<Integer, Invocation> inFlight = new TreeMap<>();
  private int next;

  private record Invocation(int client, long at, RegisterCall call) {}

  /// Uses the cluster's virtual time and trace.
  public RegisterRecorder(SimulatedCluster cluster) {
    this.cluster = cluster;
  }

  /// Records an invocation and returns the operation's number.
  public int invoke(int client, RegisterCall call) {
    int number = next++;
    inFlight.put(number, new Invocation(client, cluster.world().now(), call));
    cluster.trace().event("client" + client, Kind.ASKS, 0, number, call.toString());
    return number;
  }

  /// Records a completion.
  public void complete(int number, RegisterOutcome outcome) {
    var invocation = inFlight.remove(number);
    if (invocation == null) {
      throw new IllegalStateException("operation " + number + " completed twice");
    }
    cluster
        .trace()
        .event("client" + invocation.client(), Kind.ANSWER, 0, number, outcome.toString());
    long at =
        outcome instanceof RegisterOutcome.Unknown
            ? RegisterOperation.NEVER
            : cluster.world().now();
    operations.add(
        new RegisterOperation(
            number, invocation.client(), invocation.at(), at, invocation.call(), outcome));
  }

  public int inFlight() {
    return inFlight.size();
  }

  /// All operations in invocation order. Those in flight have an unknown outcome.
  public List<RegisterOperation> history() {
    var all = new ArrayList<>(operations);
    inFlight.forEach((number, invocation) ->
        all.add(
            new RegisterOperation(
                number,
                invocation.client(),
                invocation.at(),
                RegisterOperation.NEVER,
                invocation.call(),
                new RegisterOutcome.Unknown())));
    all.sort((a, b) -> Integer.compare(a.number(), b.number()));
    return all;
  }
}
