package dev.cairn.it.control;

import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;

/// An [OperatedResource] whose Pods run nothing: a script gives their statuses. As no PD answers,
/// the operator creates only PD's Pods, and stops none that runs.
final class ScriptedResource extends OperatedResource {
  private final Map<String, PodStatusPatch> statuses = new HashMap<>();
  private final Map<String, Pod> seen = new HashMap<>();
  private Function<Pod, PodStatusPatch> script = _ -> PodStatusPatch.READY;

  ScriptedResource(KubernetesApi api, Path home) throws IOException {
    super(api, Files.writeString(home.resolve("hosts"), "127.0.0.1 localhost\n"));
  }

  void follow(Function<Pod, PodStatusPatch> newScript) {
    script = newScript;
  }

  /// The number of servers that have ever had such a Pod.
  long serversThatHad(Predicate<Pod> condition) {
    return seen.values().stream()
        .filter(condition)
        .map(pod -> pod.getMetadata().getName())
        .distinct()
        .count();
  }

  @Override
  void syncPods() {
    for (var pod : client.pods().list().getItems()) {
      var uid = pod.getMetadata().getUid();
      seen.put(uid, pod);
      if (pod.isMarkedForDeletion()) {
        client.resource(pod).withGracePeriod(0).delete();
      } else if (statuses.containsKey(uid) || canStart(pod)) {
        var status = script.apply(pod);
        if (!status.equals(statuses.put(uid, status))) {
          status.send(client, pod);
        }
      }
    }
  }

  /// A kubelet starts no Pod whose Secret it cannot mount.
  private boolean canStart(Pod pod) {
    return pod.getSpec().getNodeName() != null
        && client.secrets().withName(pod.getMetadata().getName()).get() != null;
  }

  @Override
  String describePods() {
    var text = new StringBuilder();
    for (var pod : client.pods().list().getItems()) {
      text.append(
          "\n"
              + pod.getMetadata().getName()
              + " "
              + image(pod)
              + " "
              + statuses.get(pod.getMetadata().getUid()));
    }
    return text.toString();
  }
}
