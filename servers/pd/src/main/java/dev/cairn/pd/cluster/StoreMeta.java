package dev.cairn.pd.cluster;

import java.util.List;

/// The metadata that PD persists for a store: what it registered with, and its state.
///
/// @param id never reused
/// @param address the `host:port` for clients and other stores
/// @param startTimestamp the process start time in Unix seconds, by the store's clock
/// @param physicallyDestroyed whether its data is permanently lost, so that nothing is copied from
///   it
/// @param lastHeartbeatMillis in Unix milliseconds; persisted only every few minutes
public record StoreMeta(
    long id,
    String address,
    Endpoints endpoints,
    Build build,
    List<Label> labels,
    long startTimestamp,
    State state,
    boolean physicallyDestroyed,
    long lastHeartbeatMillis) {

  /// The key of the label that names a store.
  public static final String NAME_LABEL = "name";

  public StoreMeta {
    labels = List.copyOf(labels);
  }

  /// A store's persisted state. [StoreStateMachine] defines the transitions.
  public enum State {
    /// Preparing: the store does not hold its share of the replicas yet.
    PREPARING,
    /// Serving: the normal state.
    UP,
    /// Removing: its replicas are moving away.
    OFFLINE,
    /// Removed: no longer part of the cluster. Its id is remembered forever.
    TOMBSTONE
  }

  /// Additional addresses; empty if unset.
  ///
  /// @param peer the address for other stores, if it differs from the main one
  /// @param status the HTTP status address
  public record Endpoints(String peer, String status) {}

  /// The binary that the store runs.
  ///
  /// @param version `x.y.z`
  public record Build(String version, String gitHash, String deployPath) {}

  /// A store label, such as `zone=a`.
  public record Label(String key, String value) {}

  /// The value of the label, whatever the case of its key; empty if the store lacks it.
  public String label(String key) {
    for (var label : labels) {
      if (label.key().equalsIgnoreCase(key) && !label.value().isEmpty()) {
        return label.value();
      }
    }
    return "";
  }

  /// Empty if the store has no name.
  public String name() {
    return label(NAME_LABEL);
  }

  /// What follows the word "store" in a sentence: `4 (s1)`, or `4` if it has no name.
  public String title() {
    return title(id, name());
  }

  /// Like [#title()].
  public static String title(long id, String name) {
    return Long.toUnsignedString(id) + (name.isEmpty() ? "" : " (" + name + ")");
  }

  /// A copy with the given state.
  public StoreMeta withState(State newState, boolean destroyed) {
    return new StoreMeta(
        id,
        address,
        endpoints,
        build,
        labels,
        startTimestamp,
        newState,
        destroyed,
        lastHeartbeatMillis);
  }

  /// A copy with the given labels.
  public StoreMeta withLabels(List<Label> newLabels) {
    return new StoreMeta(
        id,
        address,
        endpoints,
        build,
        newLabels,
        startTimestamp,
        state,
        physicallyDestroyed,
        lastHeartbeatMillis);
  }

  /// A copy with the given heartbeat time.
  public StoreMeta withLastHeartbeat(long millis) {
    return new StoreMeta(
        id, address, endpoints, build, labels, startTimestamp, state, physicallyDestroyed, millis);
  }
}
