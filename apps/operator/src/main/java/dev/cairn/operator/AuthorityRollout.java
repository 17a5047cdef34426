package dev.cairn.operator;

import dev.cairn.base.config.DurationText;
import dev.cairn.cluster.cert.AuthorityReplacement;
import dev.cairn.cluster.cert.AuthorityReplacement.Phase;
import dev.cairn.cluster.cert.CertificateDirectory;
import dev.cairn.cluster.plan.Step;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Decides when an [AuthorityReplacement] enters its next phase. One that has begun is completed,
/// whatever the resource then asks for.
///
/// @param generation the `spec.ca.generation` for which the newest CA was created
record AuthorityRollout(
    CairnCluster.@Nullable Authority spec,
    CertificateDirectory directory,
    int generation,
    ClientDelay clients) {
  private static final Duration DEFAULT_CLIENT_DELAY = Duration.ofMinutes(10);

  /// The step for [CertificateSecrets#enterNextPhase].
  static final Step NEXT_PHASE = new Step.Wait("replacing the CA: the next phase is starting");

  /// Empty if the CA is the wanted one. All Secrets must have the directory's files.
  ///
  /// @param awaitServers empty if every server has loaded those files
  Optional<Step> next(Supplier<Optional<Step>> awaitServers) {
    var delay =
        spec == null
            ? DEFAULT_CLIENT_DELAY
            : Manifests.duration("spec.ca.clientDelay", spec.clientDelay());
    int wanted = spec == null ? generation : spec.generation();
    var phase = new AuthorityReplacement(directory).phase();
    if (phase == Phase.FINISH && wanted == generation) {
      return Optional.empty();
    }
    if (phase == Phase.FINISH && wanted < generation) {
      return Optional.of(
          new Step.Blocked(
              "spec.ca.generation cannot go down; set it to %d to keep the CA, or higher to replace it"
                  .formatted(generation)));
    }
    if (phase == Phase.FINISH) {
      return awaitServers.get().or(() -> Optional.of(NEXT_PHASE));
    }
    var step = awaitServers.get().or(() -> awaitClients(delay));
    return Optional.of(step.map(each -> inPhase(phase, each)).orElse(NEXT_PHASE));
  }

  private Optional<Step> awaitClients(Duration delay) {
    return clients.hasPassed(directory.read("ca.pem"), delay)
        ? Optional.empty()
        : Optional.of(
            new Step.Wait(
                "applications have " + DurationText.of(delay) + " to load their Secrets"));
  }

  private static Step inPhase(Phase phase, Step step) {
    return step instanceof Step.Wait(var reason)
        ? new Step.Wait("replacing the CA, phase " + phase + ": " + reason)
        : step;
  }
}
