package dev.cairn.operator;

import dev.cairn.cluster.plan.Server;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The objects of an installed server. It has a claim, a record, or both.
///
/// @param hasData whether the server has run on this claim
record Installation(
    Server server,
    String claimName,
    @Nullable PersistentVolumeClaim claim,
    @Nullable Pod pod,
    @Nullable ServerRecord record,
    boolean hasData) {
  boolean hasPodThat(Predicate<Pod> condition) {
    return pod != null && condition.test(pod);
  }

  /// Kubernetes keeps a deleted claim only while a Pod on a node uses it.
  boolean isClaimDeleted() {
    return claim == null || claim.isMarkedForDeletion();
  }

  /// Whether the server cannot start again with its data.
  boolean isLost() {
    boolean holdsClaim =
        hasPodThat(each -> each.getSpec().getNodeName() != null && !Pods.isFinished(each));
    return claim == null
        || (isClaimDeleted() && !holdsClaim)
        || (record != null && record.retired())
        || hasPodThat(each -> !each.isMarkedForDeletion() && Pods.isRefusedByGuard(each));
  }

  boolean needsPod() {
    return !isLost() && (pod == null || (Pods.isFinished(pod) && !pod.isMarkedForDeletion()));
  }

  String claimAnnotation(String name) {
    return claim == null ? "" : Manifests.annotation(claim, name);
  }
}
