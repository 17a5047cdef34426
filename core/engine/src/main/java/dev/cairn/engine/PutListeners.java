package dev.cairn.engine;

import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The put listeners of an engine (see [Engine#onPut]). Thread-safe.
public final class PutListeners {
  private final Map<ColumnFamily, Supplier<PutListener>> factories = new ConcurrentHashMap<>();

  /// Creates an empty registry.
  public PutListeners() {}

  /// Registers a listener factory for `family`.
  public void add(ColumnFamily family, Supplier<PutListener> listeners) {
    factories.merge(
        family,
        listeners,
        (existing, added) -> () -> new CompositeListener(existing.get(), added.get()));
  }

  private record CompositeListener(PutListener first, PutListener second) implements PutListener {
    @Override
    public void comes(byte[] key) {
      first.comes(key);
      second.comes(key);
    }

    @Override
    public void over() {
      first.over();
      second.over();
    }
  }

  /// Starts the notifications for one batch or ingest.
  public Told begin() {
    return new Told();
  }

  /// The listeners of one batch or ingest. Not thread-safe.
  public final class Told {
    private final Map<ColumnFamily, PutListener> listeners = new EnumMap<>(ColumnFamily.class);

    private Told() {}

    /// The listener for `family`, created on first use, or null if none is registered.
    public @Nullable PutListener of(ColumnFamily family) {
      var existing = listeners.get(family);
      if (existing != null) {
        return existing;
      }
      var factory = factories.get(family);
      if (factory == null) {
        return null;
      }
      var listener = factory.get();
      listeners.put(family, listener);
      return listener;
    }

    /// Reports a key that is about to be put.
    public void tell(ColumnFamily family, byte[] key) {
      var listener = of(family);
      if (listener != null) {
        listener.comes(key);
      }
    }

    /// Reports that the puts are readable or abandoned. Later keys go to new listeners.
    public void over() {
      if (!listeners.isEmpty()) {
        listeners.values().forEach(PutListener::over);
        listeners.clear();
      }
    }
  }
}
