package dev.cairn.cli.cluster;

import dev.cairn.cli.ctl.TokenWarning;
import dev.cairn.cluster.cert.AuthorityReplacement;
import dev.cairn.cluster.cert.AuthorityReplacement.Phase;
import dev.cairn.cluster.control.Controller;
import dev.cairn.cluster.plan.Goal;
import dev.cairn.cluster.plan.Observation;
import dev.cairn.cluster.plan.Step;
import dev.cairn.cluster.ssh.SshPlatform;
import dev.cairn.cluster.ssh.TopologyFile;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `cairn cluster replace-ca`. The phase is an argument, so that repeating an interrupted command
/// never begins a phase for which the applications are not ready.
@Command(
    name = "replace-ca",
    description =
        "Replaces the CA while the cluster serves, in three phases. After each one, give the applications the files that it names.")
final class ReplaceCaCommand extends GoalCommand {
  static final String PHASES =
      "In this order: trust adds a new CA, reissue replaces all certificates and their keys, and finish drops the old CA.";

  @SuppressWarnings("FieldCanBeFinal") // picocli sets it
  @Parameters(index = "1", paramLabel = "PHASE", description = PHASES)
  private Phase phase = Phase.TRUST;

  /// What a user must do after a phase.
  static String advice(Phase phase, String receiver) {
    var files = phase == Phase.REISSUE ? "its new certificate and key" : "the new ca.pem";
    return "next: give every "
        + receiver
        + " "
        + files
        + (phase == Phase.FINISH
            ? ", so that it no longer trusts the old CA"
            : ". Once all have loaded that, run the phase '" + phase.next() + "'");
  }

  @Override
  List<String> furtherChanges(TopologyFile file) {
    replacement(file).check(phase);
    return List.of(
        switch (phase) {
          case TRUST -> "have all servers trust a new CA besides the old one";
          case REISSUE ->
              "reissue all certificates with the new CA; applications that do not trust it can no longer connect";
          case FINISH ->
              "drop the old CA; applications that still have a certificate from it can no longer connect";
        });
  }

  @Override
  Optional<Step> awaitKeys(Controller controller, Observation seen) {
    return controller
        .loadedKeys()
        .awaitAuthorities(seen.cluster())
        .or(() -> super.awaitKeys(controller, seen));
  }

  @Override
  void execute(
      TopologyFile file,
      Goal goal,
      Observation planned,
      Controller controller,
      SshPlatform platform)
      throws IOException, InterruptedException {
    var replacement = replacement(file);
    if (replacement.phase() != phase) {
      reach(goal, planned, controller, platform);
      if (updatePrometheusFiles(file) && phase != Phase.TRUST) {
        throw failure("Prometheus needs those files first; then run the command again");
      }
    }
    replacement.enter(phase);
    // The first controller has the administrator's earlier files.
    try (var renewed = new Controller(file.topology(), platform)) {
      super.execute(file, goal, planned, renewed, platform);
      // Until now, the old CA's key could create further ones.
      if (phase == Phase.FINISH) {
        TokenWarning.print(renewed.tokens(), console());
      }
    }
    say(advice(phase, "application"));
  }

  private static AuthorityReplacement replacement(TopologyFile file) {
    var certificates = file.topology().certificates();
    if (certificates == null) {
      throw failure(file.locate("tls") + ": a cluster without TLS has no CA");
    }
    return new AuthorityReplacement(certificates);
  }
}
