package dev.cairn.engine.replicated;

import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A base for decorators that add a step to writes. It forwards all other calls to [#kv].
public interface ForwardingKv extends ReplicatedKv {
  /// The decorated instance, whose writes skip the step.
  ReplicatedKv kv();

  @Override
  void ingest(RegionContext context, List<Mutation.Put> pairs, WriteListener listener);

  @Override
  default boolean ingestsFiles() {
    return kv().ingestsFiles();
  }

  @Override
  default long entryBytesMax() {
    return kv().entryBytesMax();
  }

  @Override
  default void read(RegionContext context, Consumer<ReadOutcome> callback) {
    kv().read(context, callback);
  }

  @Override
  default @Nullable RegionError redirect(long region) {
    return kv().redirect(region);
  }
}
