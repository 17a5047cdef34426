package dev.cairn.operator;

/// What the operator remembers about a server. It is stored as JSON in the server's ConfigMap, so
/// it outlasts both the Pod and the claim.
///
/// @param identity see [dev.cairn.cluster.plan.Server#encode]
/// @param claim the name of its volume claim
/// @param template what its Pods are built from, until its turn in a [Rollout]
/// @param proven whether the template is known to have worked
/// @param retired whether its data has been given up; a replacement takes over the template
record ServerRecord(
    String identity, String claim, Template template, boolean proven, boolean retired) {
  ServerRecord asProven() {
    return new ServerRecord(identity, claim, template, true, retired);
  }

  ServerRecord asRetired() {
    return new ServerRecord(identity, claim, template, proven, true);
  }
}
