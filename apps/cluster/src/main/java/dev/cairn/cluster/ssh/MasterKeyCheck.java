package dev.cairn.cluster.ssh;

import dev.cairn.cluster.control.Encryption;
import dev.cairn.cluster.plan.Instance;
import dev.cairn.cluster.plan.Observation;
import dev.cairn.cluster.plan.Server;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// Finds the servers that could not read their data after a restart with the file's `[encryption]`.
public final class MasterKeyCheck {
  private MasterKeyCheck() {}

  /// Relies on the record on its host for a server that does not answer.
  ///
  /// @param reported the id of the master key that a server reports
  public static List<Problem> run(
      SshPlatform platform, Observation seen, Function<Server, Optional<String>> reported) {
    return seen.instances().stream()
        .filter(instance -> instance.isOutdated() && instance.state() != Instance.State.LOST)
        .map(Instance::server)
        .flatMap(server -> {
          var recorded = platform.installedKeys(server).masterKeyIds();
          return check(platform, server, reported.apply(server).map(List::of).orElse(recorded))
              .stream();
        })
        .map(text -> Problem.error(platform.file().locate(EncryptionTable.NAME), text))
        .distinct()
        .toList();
  }

  /// With several candidates, a start may have failed before the newest took effect, and the user
  /// must be able to correct it. A wrong key only stops that server's start.
  private static Optional<String> check(
      SshPlatform platform, Server server, List<String> candidates) {
    var wanted = platform.file().topology().encryption();
    boolean isOff = wanted.method().equals(Encryption.PLAINTEXT);
    if (candidates.stream().noneMatch(wanted::canOpen)) {
      return Optional.of(
          "the data of %s needs the master key %s, which the topology does not name; %s"
              .formatted(
                  server.name(),
                  HostText.line(String.join(" or ", candidates)),
                  isOff
                      ? "to turn encryption off, keep it as 'master-key' and set method = \"plaintext\""
                      : "keep it as 'previous-master-key' until the change has finished"));
    }
    // A release without encryption accepts these settings, and cannot decrypt.
    return isOff && !candidates.contains("") && platform.hasOtherRelease()
        ? Optional.of(
            "turn encryption off with 'cairn cluster apply' before you change the release")
        : Optional.empty();
  }
}
