package dev.cairn.it.control;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;

/// What a kubelet reports about a Pod with one container.
///
/// @param waiting why the container does not run; empty if it does
/// @param lastExitCode 0 for none
record PodStatusPatch(
    String waiting, boolean hasStarted, boolean isReady, int restarts, int lastExitCode) {
  static final PodStatusPatch READY = new PodStatusPatch("", true, true, 0, 0);
  static final PodStatusPatch UNREADY = new PodStatusPatch("", true, false, 0, 0);
  static final PodStatusPatch NO_IMAGE = new PodStatusPatch("ErrImagePull", false, false, 0, 0);

  static PodStatusPatch crashing(int restarts, int exitCode) {
    return new PodStatusPatch("CrashLoopBackOff", false, false, restarts, exitCode);
  }

  static void sendUnschedulable(KubernetesClient client, Pod pod) {
    var patch =
        """
        {"status": {"conditions": [{"type": "PodScheduled", "status": "False",
                                    "reason": "Unschedulable", "message": "no node has its volume"}]}}
        """;
    client.resource(pod).subresource("status").patch(PatchContext.of(PatchType.JSON_MERGE), patch);
  }

  /// The uid keeps it from reaching a later Pod of the same name.
  void send(KubernetesClient client, Pod pod) {
    var patch =
        """
        {"metadata": {"uid": "%s"},
         "status": {"phase": "Running", "conditions": [{"type": "Ready", "status": "%s"}],
                    "containerStatuses": [{"name": "cairn", "started": %s, "restartCount": %d,
                                           "state": {%s}, "lastState": {%s}}]}}
        """
            .formatted(
                pod.getMetadata().getUid(),
                isReady ? "True" : "False",
                hasStarted,
                restarts,
                waiting.isEmpty()
                    ? "\"running\": {}"
                    : "\"waiting\": {\"reason\": \"" + waiting + "\"}",
                lastExitCode == 0 ? "" : "\"terminated\": {\"exitCode\": " + lastExitCode + "}");
    client.resource(pod).subresource("status").patch(PatchContext.of(PatchType.JSON_MERGE), patch);
  }
}
