package dev.cairn.cli.ctl;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.net.placement.PdClient;
import dev.cairn.tools.io.TextTable;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `cairn ctl tso`.
@Command(
    name = "tso",
    description = {
      "Gets a new timestamp from PD, or decodes a given one.",
      "",
      "A timestamp is a physical time in milliseconds, followed by an 18-bit logical counter.",
      ""
    },
    footer = {"", "Examples:", "  cairn ctl tso", "  cairn ctl tso 395181938313123110"})
final class TsoCtl extends CtlSubcommand {
  @Parameters(
      arity = "0..1",
      paramLabel = "TIMESTAMP",
      description = "Timestamp to decode. Default: a new one.")
  private @Nullable Long given;

  @Override
  public Integer call() {
    long timestamp = given == null ? fetchTimestamp() : given;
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
