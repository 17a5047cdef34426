package dev.cairn.cli.ctl;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.cli.terminal.TimeArgument;
import dev.cairn.cli.terminal.TimeFlag;
import dev.cairn.rpc.placement.PdClient;
import dev.cairn.tools.io.TextTable;
import java.time.Instant;
import java.time.ZoneId;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.IModelTransformer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;

/// `cairn ctl tso`.
@Command(
    name = "tso",
    modelTransformer = TsoCtl.RelativeTimes.class,
    description = {
      "Gets a new timestamp from PD, or converts between a timestamp and a time.",
      "",
      "A timestamp is a physical time in milliseconds, followed by an 18-bit logical counter.",
      ""
    },
    footer = {
      "",
      "Examples:",
      "  cairn ctl tso",
      "  cairn ctl tso 395181938313123110",
      "  cairn ctl tso -10m"
    })
final class TsoCtl extends CtlSubcommand {
  @Parameters(
      arity = "0..1",
      paramLabel = "TIME",
      converter = TimeFlag.Converter.class,
      description = TimeArgument.FORMS + ". Default: a new timestamp.")
  private @Nullable TimeFlag given;

  /// Keeps `-10m` from being taken for an unknown option.
  static final class RelativeTimes implements IModelTransformer {
    @Override
    public CommandSpec transform(CommandSpec command) {
      command.parser().unmatchedOptionsArePositionalParams(true);
      return command;
    }
  }

  @Override
  public Integer call() {
    long timestamp = given == null ? fetchTimestamp() : given.resolve(this::fetchTimestamp);
    if (given != null && given.text().contains(":")) {
      note("Read as " + TimeArgument.parse(given.text(), ZoneId.systemDefault()).describe());
    }
    long millis = Timestamps.physicalMillis(timestamp);
    long logical = Timestamps.logical(timestamp);
    var time = Instant.ofEpochMilli(millis).toString();
    var response =
        JsonNodeFactory.instance
            .objectNode()
            .put("timestamp", timestamp)
            .put("physical", millis)
            .put("logical", logical)
            .put("time", time);
    return show(
        response, new TextTable("TIMESTAMP", "TIME", "LOGICAL").row(timestamp, time, logical));
  }

  private long fetchTimestamp() {
    try (var cluster = flags().cluster().connect(1)) {
      // A denial fails here; the request for a timestamp would retry until the timeout.
      var _ = PdClient.await(cluster.pd().clusterId());
      return PdClient.await(cluster.pd().timestamp());
    }
  }
}
