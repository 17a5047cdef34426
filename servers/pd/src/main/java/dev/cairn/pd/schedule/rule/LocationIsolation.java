package dev.cairn.pd.schedule.rule;

import dev.cairn.pd.cluster.StoreMeta;
import java.util.List;

/// Computes how well stores are isolated from each other, by their location labels.
public final class LocationIsolation {
  private static final double LEVEL_FACTOR = 100;

  private LocationIsolation() {}

  /// The isolation score, summed over all pairs of stores. Differing at a wider level scores
  /// higher.
  public static double score(List<StoreMeta> stores, List<String> labels) {
    double sum = 0;
    for (int i = 0; i < stores.size(); i++) {
      for (int j = i + 1; j < stores.size(); j++) {
        int level = firstDifferingLevel(stores.get(i), stores.get(j), labels);
        sum += level < 0 ? 0 : Math.pow(LEVEL_FACTOR, labels.size() - level - 1);
      }
    }
    return sum;
  }

  /// Whether every pair of stores differs at the isolation level or a wider one.
  public static boolean isIsolated(List<StoreMeta> stores, PlacementRule.Location location) {
    int isolationLevel = location.labels().indexOf(location.isolation());
    for (int i = 0; isolationLevel >= 0 && i < stores.size(); i++) {
      for (int j = i + 1; j < stores.size(); j++) {
        int level = firstDifferingLevel(stores.get(i), stores.get(j), location.labels());
        if (level < 0 || level > isolationLevel) {
          return false;
        }
      }
    }
    return true;
  }

  /// The index of the first label in which the stores differ, or -1. A missing label equals any
  /// value.
  private static int firstDifferingLevel(StoreMeta first, StoreMeta second, List<String> labels) {
    for (int i = 0; i < labels.size(); i++) {
      var firstValue = LabelConstraint.labelValue(first, labels.get(i));
      var secondValue = LabelConstraint.labelValue(second, labels.get(i));
      if (firstValue != null && secondValue != null && !firstValue.equalsIgnoreCase(secondValue)) {
        return i;
      }
    }
    return -1;
  }
}
