package dev.cairn.server.grpc;

import dev.cairn.base.bytes.Key;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.server.region.RegionSplitter;
import dev.cairn.store.message.SplitOutcome;
import java.util.List;
import java.util.function.Consumer;

/// A stub that records its requests and returns what the test sets.
final class ScriptedSplitter implements RegionSplitter {
  volatile List<Key> asked = List.of();
  volatile SplitOutcome outcome = new SplitOutcome.Done(List.of(ScriptedKv.REGION));

  @Override
  public void split(RegionContext context, List<Key> keys, Consumer<SplitOutcome> done) {
    asked = keys;
    done.accept(outcome);
  }
}
