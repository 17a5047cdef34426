package dev.cairn.pd.health;

/// A store's health according to recent health checks.
public enum StoreHealthStatus {
  /// The store passed the last check.
  HEALTHY("healthy"),
  /// The store is overloaded, or failed fewer checks in a row than the threshold. It gets no new
  /// leaders or replicas.
  SUSPECT("suspect"),
  /// The store failed the threshold number of checks in a row. Its leaders are evicted.
  OFFLINE("offline");

  private final String label;

  StoreHealthStatus(String label) {
    this.label = label;
  }

  /// The name shown in the API and by tools.
  public String label() {
    return label;
  }
}
