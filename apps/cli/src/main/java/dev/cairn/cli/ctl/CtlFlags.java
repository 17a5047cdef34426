package dev.cairn.cli.ctl;

import com.fasterxml.jackson.databind.JsonNode;
import dev.cairn.cli.raw.ClusterFlags;
import dev.cairn.cli.terminal.Console;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.tools.io.JsonHttpClient;
import dev.cairn.tools.io.PdHttpClient;
import dev.cairn.tools.io.TextTable;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The flags common to all `cairn ctl` commands.
final class CtlFlags {
  @Mixin private final ClusterFlags cluster = new ClusterFlags();

  @Option(names = "--json", description = "Print the full response as JSON.")
  private boolean json;

  ClusterFlags cluster() {
    return cluster;
  }

  boolean json() {
    return json;
  }

  PdHttpClient http() {
    return new PdHttpClient(cluster.pd(), new JsonHttpClient(cluster.timeout(), cluster.tls()));
  }

  /// A client of the PD member at `endpoint` only.
  PdHttpClient http(String endpoint) {
    return new PdHttpClient(
        List.of(endpoint), new JsonHttpClient(cluster.timeout(), cluster.tls()));
  }

  /// The store with this ID, or all stores if it is null.
  List<StoreStatusClient> stores(@Nullable Long id) {
    return StoreStatusClient.of(http(), new JsonHttpClient(cluster.timeout(), cluster.tls()), id);
  }

  int show(Console console, JsonNode response, TextTable table) {
    if (json) {
      console.say(PdHttpClient.pretty(response));
    } else {
      table.lines().forEach(console::say);
    }
    return Exit.OK;
  }
}
