package dev.cairn.client.internal.raw;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A raw operation that [RawExecutor] can run.
///
/// @param name for errors and metrics
/// @param body starts the requests; it does not block
/// @param <T> the result type

public record RawOperation<T extends @Nullable Object>(
    String name, Function<RawCall, CompletableFuture<T>> body) {
  /// The same operation with a converted result.
  public <U extends @Nullable Object> RawOperation<U> map(Function<T, U> converter) {
    return new RawOperation<>(name, call -> body.apply(call).thenApply(converter));
  }
}
