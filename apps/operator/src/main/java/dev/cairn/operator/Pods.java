package dev.cairn.operator;

import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;

/// Interprets the status of a server's Pod.
final class Pods {
  private static final Duration KUBELET_DELAY_MAX = Duration.ofMinutes(1);

  private static final Duration STABLE_UPTIME = Duration.ofMinutes(1);

  private Pods() {}

  static boolean isReady(Pod pod) {
    return pod.getStatus().getConditions().stream()
        .anyMatch(each -> each.getType().equals("Ready") && each.getStatus().equals("True"));
  }

  /// Whether the server has passed its startup probe since the container's last start.
  static boolean hasStarted(Pod pod) {
    return isReady(pod)
        || container(pod).filter(status -> Boolean.TRUE.equals(status.getStarted())).isPresent();
  }

  /// Whether it has started, and has not crashed, or not for a while.
  static boolean staysUp(Pod pod, Instant now) {
    boolean hasRestarted = container(pod).map(ContainerStatus::getRestartCount).orElse(0) > 0;
    return hasStarted(pod)
        && (!hasRestarted
            || container(pod)
                .map(status -> status.getState().getRunning())
                .map(running -> running.getStartedAt())
                .filter(since -> Instant.parse(since).plus(STABLE_UPTIME).isBefore(now))
                .isPresent());
  }

  /// Whether the kubelet will not run it again, as after an eviction for node pressure.
  static boolean isFinished(Pod pod) {
    return Set.of("Failed", "Succeeded").contains(pod.getStatus().getPhase());
  }

  /// Whether its grace period is long over, which means that its kubelet is not working.
  static boolean isStuckTerminating(Pod pod, Instant now) {
    return pod.isMarkedForDeletion()
        && Instant.parse(pod.getMetadata().getDeletionTimestamp())
            .plus(KUBELET_DELAY_MAX)
            .isBefore(now);
  }

  /// Whether the [VolumeGuard] refused the last start, and no start has succeeded since.
  static boolean isRefusedByGuard(Pod pod) {
    return !hasStarted(pod)
        && container(pod)
            .map(status ->
                status.getState().getTerminated() != null
                    ? status.getState()
                    : status.getLastState())
            .map(state -> state.getTerminated())
            .filter(exit -> exit.getExitCode() == VolumeGuard.REFUSAL_EXIT_CODE)
            .isPresent();
  }

  /// Why the container does not run.
  static Optional<String> failure(Pod pod) {
    return container(pod)
        .map(status -> status.getState().getWaiting())
        .map(waiting -> String.valueOf(waiting.getReason()))
        .filter(reason -> !Set.of("ContainerCreating", "PodInitializing").contains(reason))
        .map(reason -> reason + "; see the Pod's events and log")
        .or(() -> schedulingFailure(pod));
  }

  static Optional<String> schedulingFailure(Pod pod) {
    return pod.getStatus().getConditions().stream()
        .filter(condition -> "Unschedulable".equals(condition.getReason()))
        .map(condition -> "Unschedulable: " + condition.getMessage())
        .findAny();
  }

  private static Optional<ContainerStatus> container(Pod pod) {
    return pod.getStatus().getContainerStatuses().stream()
        .filter(status -> status.getName().equals(Manifests.CONTAINER))
        .findAny();
  }
}
