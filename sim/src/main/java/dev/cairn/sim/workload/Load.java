package dev.cairn.sim.workload;

import java.util.Arrays;
import java.util.Locale;

/// What clients ask a cluster for.
public enum Load {
  /// Raw pairs, and what PD gives beside.
  RAW,
  /// Transactions.
  TXN;

  /// As people write it: `txn`.
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }

  /// The load of that label; throws [IllegalArgumentException] with the known ones.
  public static Load of(String label) {
    for (var load : values()) {
      if (load.label().equals(label)) {
        return load;
      }
    }
    throw new IllegalArgumentException(
        "no workload is called '"
            + label
            + "'; there are "
            + String.join(", ", Arrays.stream(values()).map(Load::label).toList()));
  }
}
