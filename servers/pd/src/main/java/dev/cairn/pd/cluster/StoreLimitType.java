package dev.cairn.pd.cluster;

/// The direction of peer movement that a store limit applies to.
public enum StoreLimitType {
  /// Adding a peer to the store.
  ADD("add-peer"),
  /// Removing a peer from the store.
  REMOVE("remove-peer");

  private final String text;

  StoreLimitType(String text) {
    this.text = text;
  }

  /// The name used in the API and by tools.
  public String text() {
    return text;
  }
}
