package dev.cairn.cli.cluster;

import dev.cairn.cli.terminal.CliCommand;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.cluster.cert.AuthorityReplacement;
import dev.cairn.cluster.cert.AuthorityReplacement.Phase;
import dev.cairn.cluster.control.Controller;
import dev.cairn.cluster.control.Finding;
import dev.cairn.cluster.plan.Planner;
import dev.cairn.cluster.plan.Step;
import dev.cairn.cluster.ssh.SshPlatform;
import dev.cairn.tools.io.TextTable;
import java.io.IOException;
import java.util.Locale;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `cairn cluster status`.
@Command(
    name = "status",
    description =
        "Shows each server and the next step. Exits with 1 unless all are up to date and ready.")
final class ClusterStatusCommand extends CliCommand {
  @Mixin private final TopologyArgument topology = new TopologyArgument();

  @Override
  public Integer call() throws IOException {
    var file = topology.read(false);
    try (var platform = new SshPlatform(file, false);
        var controller = new Controller(file.topology(), platform)) {
      var seen = controller.observe();
      var table = new TextTable("NAME", "KIND", "ADDRESS", "LEADERS", "STATE");
      for (var server : Stream.concat(seen.wanted().stream(), seen.surplus().stream()).toList()) {
        var problem = seen.problem(server);
        table.row(
            server.name(),
            server.kind().name().toLowerCase(Locale.ROOT),
            server.address(),
            seen.cluster()
                .find(server)
                .filter(_ -> !server.isHttp())
                .map(known -> "" + known.leaders())
                .orElse("-"),
            problem.isEmpty() ? "ready" : problem);
      }
      table.lines().forEach(this::say);
      var certificates = file.topology().certificates();
      var phase =
          certificates == null ? Phase.FINISH : new AuthorityReplacement(certificates).phase();
      if (phase != Phase.FINISH) {
        say(
            "the old CA is still trusted: 'cairn cluster replace-ca' is in the phase '"
                + phase
                + "'");
      }
      var findings = controller.review(seen);
      var refusals = Finding.texts(findings, Finding.Kind.REFUSAL);
      var step = refusals.isEmpty() ? Planner.next(seen) : new Step.Blocked(refusals.getFirst());
      if (step instanceof Step.Done) {
        step = controller.loadedKeys().awaitTopology().orElse(step);
      }
      if (step instanceof Step.Done done) {
        step = controller.loadedKeys().withKmsKeys(done, GoalCommand.HOW_TO_RESTART);
      }
      say((step instanceof Step.Done ? "" : "next: ") + step.text());
      return step instanceof Step.Done ? Exit.OK : Exit.FAILED;
    }
  }
}
