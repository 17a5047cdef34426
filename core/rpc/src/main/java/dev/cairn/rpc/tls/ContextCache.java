package dev.cairn.rpc.tls;

import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A TLS context that is built again whenever the certificates or the revoked keys have changed.
/// That discards its sessions, whose resumption would bring back the old certificates. Thread-safe.

final class ContextCache<T> implements Supplier<T> {
  private final LongSupplier generation;
  private final Supplier<T> factory;
  private @Nullable T context;
  private long builtFor;

  ContextCache(LongSupplier generation, Supplier<T> factory) {
    this.generation = generation;
    this.factory = factory;
  }

  @Override
  public synchronized T get() {
    long current = generation.getAsLong();
    if (context == null || builtFor != current) {
      context = factory.get();
      builtFor = current;
    }
    return context;
  }
}
