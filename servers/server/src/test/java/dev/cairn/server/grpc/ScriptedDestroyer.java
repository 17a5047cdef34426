package dev.cairn.server.grpc;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.server.region.RangeDestroyer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A stub that records its requests and returns what the test sets.
final class ScriptedDestroyer implements RangeDestroyer {
  final List<KeyRange> asked = new ArrayList<>();
  volatile @Nullable RegionError error;

  @Override
  public void destroyRange(KeyRange range, Consumer<@Nullable RegionError> done) {
    asked.add(range);
    done.accept(error);
  }
}
