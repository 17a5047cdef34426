package dev.cairn.pd.tolerance;

import dev.cairn.pd.cluster.StoreMeta;
import org.jspecify.annotations.Nullable;

/// A store or a PD member, with its place and state.
///
/// @param kind [Failure#STORE] or [Failure#MEMBER]
/// @param name empty if it has none
/// @param isLeaving whether it is being removed
record Server(Failure kind, long id, String name, Place place, State state, boolean isLeaving) {
  enum State {
    UP,
    /// It has not contacted this PD leader, but is not overdue yet.
    AWAITED,
    DOWN
  }

  /// @param hasHostLabel false if `host` comes from the address, which scheduling does not look at
  record Place(String host, @Nullable String zone, boolean hasHostLabel) {}

  boolean isStore() {
    return kind == Failure.STORE;
  }

  /// The key of its failure domain, equal for servers that fail together; null if it has none.
  @Nullable String domain(Failure failure) {
    return switch (failure) {
      case STORE, MEMBER -> failure == kind ? Long.toUnsignedString(id) : null;
      case HOST -> place.host;
      case ZONE -> place.zone;
    };
  }

  /// Whether it is lost together with `other`.
  boolean failsWith(Server other, Failure failure) {
    return switch (failure) {
      case STORE, MEMBER -> id == other.id;
      case HOST -> place.host.equals(other.place.host);
      case ZONE -> place.zone != null && place.zone.equals(other.place.zone);
    };
  }

  String nameOrId() {
    return name.isEmpty() ? Long.toUnsignedString(id) : name;
  }

  /// What follows the word "store" or "PD member" in a sentence.
  String title() {
    return isStore() ? StoreMeta.title(id, name) : nameOrId();
  }
}
