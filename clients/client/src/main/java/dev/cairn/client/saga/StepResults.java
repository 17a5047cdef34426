package dev.cairn.client.saga;

import dev.cairn.client.KvReader;
import dev.cairn.client.KvTransaction;
import dev.cairn.client.saga.internal.KeySpace;
import dev.cairn.client.saga.internal.Phase;
import dev.cairn.client.saga.internal.RunRecord;
import dev.cairn.client.typed.Codecs;
import dev.cairn.client.typed.Pair;
import dev.cairn.client.typed.TypedMap;
import java.util.Optional;

/// The results that steps have saved, by the start ts of the run and the index of the step. They
/// are keys of their own, so that one can commit with its step's effect.
final class StepResults {
  private static final int RESULT_BYTES_MAX = 256 << 10;

  private final TypedMap<Pair<Long, Integer>, byte[]> results;
  private final KeySpace<RunRecord> runs;

  StepResults(String prefix) {
    this.results =
        TypedMap.of(prefix + "result/", Codecs.tuple(Codecs.LONG, Codecs.INT), Codecs.BYTES);
    this.runs = KeySpace.runs(prefix);
  }

  Optional<byte[]> get(KvReader reader, RunRecord run, int step) {
    return results.get(reader, new Pair<>(run.startTs(), step));
  }

  /// Keeps an earlier result, which later steps may have used. Returns the one that counts.
  byte[] save(KvTransaction txn, RunRecord run, byte[] result) {
    if (result.length > RESULT_BYTES_MAX) {
      throw new StepFailedException(
          "the result has " + result.length + " bytes, but the limit is " + RESULT_BYTES_MAX);
    }
    int step = run.progress().step();
    var earlier = get(txn, run, step);
    if (earlier.isPresent()) {
      return earlier.get();
    }
    var stored =
        runs.get(txn, run.id())
            .filter(now ->
                now.startTs() == run.startTs()
                    && now.progress().phase() == Phase.RUNNING
                    && now.progress().step() == step)
            .orElseThrow(() ->
                new StepFailedException(
                    "only the action of the run's current step can save a result"));
    // Conflicts with the run moving on, so that all later calls see the same results.
    runs.put(txn, run.id(), stored);
    results.put(txn, new Pair<>(run.startTs(), step), result);
    return result;
  }

  void delete(KvTransaction txn, RunRecord run) {
    var range =
        results.range(new Pair<>(run.startTs(), 0), new Pair<>(run.startTs(), Integer.MAX_VALUE));
    txn.scan(range).forEach(pair -> txn.delete(pair.key()));
  }
}
