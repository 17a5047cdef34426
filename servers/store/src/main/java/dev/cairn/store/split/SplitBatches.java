package dev.cairn.store.split;

import dev.cairn.base.bytes.Key;
import dev.cairn.engine.replicated.Region;
import dev.cairn.store.message.SplitMessage;
import dev.cairn.store.message.SplitOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Runs a request with more keys than one split takes as consecutive splits. BR sends up to 10,240.
///
/// Each split leaves the remaining keys in the part that keeps the Region's id, and so its leader.
/// If one fails, the request gets its error, and the earlier ones stay in effect.
///
/// @param keysMax the most keys of one split
/// @param rightDerive whether the last part keeps the id; otherwise the first
/// @param splitter runs one split
record SplitBatches(int keysMax, boolean rightDerive, Consumer<SplitMessage.Request> splitter) {
  void run(SplitMessage.Request request) {
    var keys = request.keys();
    if (keys.size() <= keysMax) {
      splitter.accept(request);
      return;
    }
    int cut = rightDerive ? keysMax : keys.size() - keysMax;
    var lower = keys.subList(0, cut);
    var upper = keys.subList(cut, keys.size());
    splitter.accept(
        new SplitMessage.Request(
            request.version(),
            rightDerive ? lower : upper,
            onDone(request, first -> splitRest(request, rightDerive ? upper : lower, first))));
  }

  private void splitRest(SplitMessage.Request request, List<Key> keys, List<Region> first) {
    long version = first.getFirst().epoch().version();
    var callback = onDone(request, rest -> request.callback().accept(join(first, rest)));
    run(new SplitMessage.Request(version, keys, callback));
  }

  /// Replaces the part that was split again by its own parts.
  private SplitOutcome join(List<Region> first, List<Region> rest) {
    var regions = new ArrayList<>(first);
    int kept = rightDerive ? first.size() - 1 : 0;
    regions.remove(kept);
    regions.addAll(kept, rest);
    return new SplitOutcome.Done(regions);
  }

  private static Consumer<SplitOutcome> onDone(
      SplitMessage.Request request, Consumer<List<Region>> next) {
    return outcome -> {
      switch (outcome) {
        case SplitOutcome.Done(var regions) -> next.accept(regions);
        case SplitOutcome.Refused _ -> request.callback().accept(outcome);
      }
    };
  }
}
