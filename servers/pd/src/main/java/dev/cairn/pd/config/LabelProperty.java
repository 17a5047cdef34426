package dev.cairn.pd.config;

import java.util.List;

/// Scheduling properties attached to store labels.
///
/// @param rejectLeader Labels such as `zone=b`. A store with one of them gets no leaders.
public record LabelProperty(List<String> rejectLeader) {
  /// No properties.
  public static final LabelProperty NONE = new LabelProperty(List.of());

  public LabelProperty {
    rejectLeader = List.copyOf(rejectLeader);
    for (String label : rejectLeader) {
      if (label.indexOf('=') <= 0) {
        throw new IllegalArgumentException(
            "reject-leader expects labels such as zone=b, not '" + label + "'");
      }
    }
  }

  /// Whether a store with this label must not have leaders.
  public boolean rejectsLeaders(String key, String value) {
    return rejectLeader.contains(key + "=" + value);
  }
}
