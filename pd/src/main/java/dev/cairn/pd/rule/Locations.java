package dev.cairn.pd.rule;

import dev.cairn.pd.cluster.StoreMeta;
import java.util.List;

/// Computes how well stores are isolated from each other, by their location labels.
public final class Locations {
  private static final double STEP = 100;

  private Locations() {}

  /// The isolation score, summed over all pairs of stores. Differing at a wider level scores
  /// higher.
  public static double isolation(List<StoreMeta> stores, List<String> labels) {
    double sum = 0;
    for (int i = 0; i < stores.size(); i++) {
      for (int j = i + 1; j < stores.size(); j++) {
        int level = difference(stores.get(i), stores.get(j), labels);
        sum += level < 0 ? 0 : Math.pow(STEP, labels.size() - level - 1);
      }
    }
    return sum;
  }

  /// Whether every pair of stores differs at the isolation level or a wider one.
  public static boolean isIsolated(List<StoreMeta> stores, Rule.Location location) {
    int wanted = location.labels().indexOf(location.isolation());
    for (int i = 0; wanted >= 0 && i < stores.size(); i++) {
      for (int j = i + 1; j < stores.size(); j++) {
        int level = difference(stores.get(i), stores.get(j), location.labels());
        if (level < 0 || level > wanted) {
          return false;
        }
      }
    }
    return true;
  }

  /// The index of the first label in which the stores differ, or -1. A missing label equals any
  /// value.
  private static int difference(StoreMeta one, StoreMeta other, List<String> labels) {
    for (int i = 0; i < labels.size(); i++) {
      var here = LabelConstraint.label(one, labels.get(i));
      var there = LabelConstraint.label(other, labels.get(i));
      if (here != null && there != null && !here.equalsIgnoreCase(there)) {
        return i;
      }
    }
    return -1;
  }
}
