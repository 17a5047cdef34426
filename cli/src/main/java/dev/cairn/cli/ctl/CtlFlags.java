package dev.cairn.cli.ctl;

import com.fasterxml.jackson.databind.JsonNode;
import dev.cairn.cli.raw.ClusterFlags;
import dev.cairn.cli.terminal.Console;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.tools.io.JsonHttp;
import dev.cairn.tools.io.PdHttp;
import dev.cairn.tools.io.Table;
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

  PdHttp http() {
    return new PdHttp(cluster.pd(), new JsonHttp(cluster.timeout(), cluster.tls()));
  }

  /// A client of the PD member at `endpoint` only.
  PdHttp http(String endpoint) {
    return new PdHttp(List.of(endpoint), new JsonHttp(cluster.timeout(), cluster.tls()));
  }

  /// The store with this ID, or all stores if it is null.
  List<StoreHttp> stores(@Nullable Long id) {
    return StoreHttp.of(http(), new JsonHttp(cluster.timeout(), cluster.tls()), id);
  }

  int show(Console console, JsonNode answer, Table table) {
    if (json) {
      console.say(PdHttp.pretty(answer));
    } else {
      table.lines().forEach(console::say);
    }
    return Exit.OK;
  }
}
