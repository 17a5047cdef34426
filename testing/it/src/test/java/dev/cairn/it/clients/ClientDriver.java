package dev.cairn.it.clients;

import com.google.common.collect.Lists;
import dev.cairn.it.cluster.RealCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Runs [calls][Call] concurrently with one client. Closing it abandons those that have not ended.
/// Not thread-safe.
abstract class ClientDriver implements AutoCloseable {
  /// Begins the result of a call that succeeded. Its words follow.
  static final String OK = "ok";

  /// Begins the result of a call that failed. Its message follows.
  static final String ERROR = "error";

  /// Stays below the number of requests that a store always admits. On a busy machine it could
  /// refuse more, and Python does not retry then.
  static final int CONCURRENCY = 12;

  private int calls;

  /// Starts a call, whose result will be in [#results] under `id`.
  abstract void start(int id, Call call);

  /// The results of the calls that have ended.
  abstract Map<Integer, String> results();

  @Override
  public abstract void close();

  /// Starts a call, and returns its id.
  final int start(Call call) {
    calls++;
    start(calls, call);
    return calls;
  }

  final String run(Call call) {
    return runAll(List.of(call)).getFirst();
  }

  /// Returns the results in the order of the calls.
  final List<String> runAll(List<Call> all) {
    var results = new ArrayList<String>();
    for (var part : Lists.partition(all, CONCURRENCY)) {
      var ids = part.stream().map(this::start).toList();
      RealCluster.awaiting("the end of all calls")
          .until(() -> unfinished(ids, part), List::isEmpty);
      var ended = results();
      ids.forEach(id -> results.add(ended.get(id)));
    }
    return results;
  }

  private List<String> unfinished(List<Integer> ids, List<Call> started) {
    var ended = results();
    return ids.stream()
        .filter(id -> !ended.containsKey(id))
        .map(id -> started.get(id - ids.getFirst()))
        .map(call -> call.name() + call.keys())
        .toList();
  }

  /// The result of a call that returned these words.
  static String ok(List<String> words) {
    return (OK + " " + String.join(" ", words)).strip();
  }
}
