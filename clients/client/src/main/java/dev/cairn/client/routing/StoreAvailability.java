package dev.cairn.client.routing;

/// What the transport knows about stores. Thread-safe; no method blocks.
public interface StoreAvailability {
  /// For a transport without circuit breakers.
  StoreAvailability UNKNOWN = new StoreAvailability() {};

  /// Whether the circuit breaker of the store would admit a request now.
  default boolean isAvailable(long store) {
    return true;
  }

  /// Names the store, and its latest failure if there is one.
  default String describe(long store) {
    return "store " + store;
  }

  /// Another store responded at the address of this one.
  default void onWrongAddress(long store) {}
}
