package dev.cairn.operator;

/// What the operator remembers about a server. It is stored as JSON in the server's ConfigMap, so
/// it outlasts both the Pod and the claim.
///
/// @param identity see [dev.cairn.cluster.plan.Server#encode]
/// @param claim the name of its volume claim
/// @param template what its Pods are built from, until its turn in a [Rollout]
record ServerRecord(String identity, String claim, Template template, Trial trial, Data data) {
  /// What is known about the template.
  enum Trial {
    /// It has worked.
    PROVEN,
    /// It has not worked yet, and the server is new or was ready before it.
    CHANGE,
    /// It has not worked yet, but the server was not ready before it either.
    REMEDY
  }

  /// What is known about the claim's data.
  enum Data {
    NONE,
    PRESENT,
    /// It has been given up. A replacement takes over the template.
    RETIRED,
    /// It has been given up, like that of all PD members. The replacements found a new PD.
    RETIRED_WITH_ALL
  }

  boolean proven() {
    return trial == Trial.PROVEN;
  }

  boolean retired() {
    return data == Data.RETIRED || data == Data.RETIRED_WITH_ALL;
  }

  ServerRecord asProven() {
    return new ServerRecord(identity, claim, template, Trial.PROVEN, data);
  }

  ServerRecord with(Data other) {
    return new ServerRecord(identity, claim, template, trial, other);
  }
}
