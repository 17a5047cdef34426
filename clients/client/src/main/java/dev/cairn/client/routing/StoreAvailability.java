package dev.cairn.client.routing;

import java.time.Duration;

/// What the transport knows about stores. Thread-safe; no method blocks.
public interface StoreAvailability {
  /// For a transport without circuit breakers.
  StoreAvailability UNKNOWN = new StoreAvailability() {};

  /// Whether the circuit breaker of the store would admit a request now.
  default boolean isAvailable(long store) {
    return true;
  }

  /// Whether requests should prefer other stores although the breaker admits them: the store is
  /// silent, or has shut down and was just found to be still away.
  default boolean isUnresponsive(long store) {
    return false;
  }

  /// The shortest time in which the store has answered a health check; zero if it never had to.
  default Duration roundTrip(long store) {
    return Duration.ZERO;
  }

  /// How far the store is from the client by their labels. Only the order has a meaning.
  default int distance(long store) {
    return 0;
  }

  /// Names the store, and its latest failure if there is one.
  default String describe(long store) {
    return "store " + store;
  }

  /// Another store responded at the address of this one.
  default void onWrongAddress(long store) {}
}
