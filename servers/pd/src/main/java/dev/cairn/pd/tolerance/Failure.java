package dev.cairn.pd.tolerance;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;

/// What fails at once. One such store, member, host or zone is a *failure domain*.
public enum Failure {
  STORE,
  MEMBER,
  HOST,
  ZONE;

  /// The name in JSON and metrics. For a host or zone, it is also the key of the label.
  @JsonValue
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }

  /// Whether it can take replicas of Regions with it.
  public boolean affectsRegions() {
    return this != MEMBER;
  }

  /// Whether it can take PD members with it.
  public boolean affectsPd() {
    return this != STORE;
  }

  /// The name in a sentence.
  public String noun() {
    return this == MEMBER ? "PD member" : label();
  }
}
