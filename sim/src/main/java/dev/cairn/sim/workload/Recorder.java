package dev.cairn.sim.workload;

import dev.cairn.sim.history.Call;
import dev.cairn.sim.history.Operation;
import dev.cairn.sim.history.Outcome;
import dev.cairn.sim.node.SimulatedCluster;
import dev.cairn.sim.trace.TraceEvent.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Records the register history of one run.
public final class Recorder {
  private final SimulatedCluster cluster;
  private final List<Operation> operations = new ArrayList<>();
  private final Map<Integer, Asked> open = new TreeMap<>();
  private int next;

  private record Asked(int client, long at, Call call) {}

  /// Uses the cluster's virtual time and trace.
  public Recorder(SimulatedCluster cluster) {
    this.cluster = cluster;
  }

  /// Records an invocation and returns the operation's number.
  public int asks(int client, Call call) {
    int number = next++;
    open.put(number, new Asked(client, cluster.world().now(), call));
    cluster.trace().event("client" + client, Kind.ASKS, 0, number, call.toString());
    return number;
  }

  /// Records a completion.
  public void answered(int number, Outcome outcome) {
    var asked = open.remove(number);
    if (asked == null) {
      throw new IllegalStateException("operation " + number + " completed twice");
    }
    cluster.trace().event("client" + asked.client(), Kind.ANSWER, 0, number, outcome.toString());
    long at = outcome instanceof Outcome.Unknown ? Operation.NEVER : cluster.world().now();
    operations.add(new Operation(number, asked.client(), asked.at(), at, asked.call(), outcome));
  }

  public int open() {
    return open.size();
  }

  /// All operations in invocation order. Those in flight have an unknown outcome.
  public List<Operation> history() {
    var all = new ArrayList<>(operations);
    open.forEach((number, asked) ->
        all.add(
            new Operation(
                number,
                asked.client(),
                asked.at(),
                Operation.NEVER,
                asked.call(),
                new Outcome.Unknown())));
    all.sort((a, b) -> Integer.compare(a.number(), b.number()));
    return all;
  }
}
