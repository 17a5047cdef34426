package dev.cairn.cli.ctl;

import com.fasterxml.jackson.databind.JsonNode;
import dev.cairn.tools.io.TextTable;
import java.util.ArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `cairn ctl hot`.
@Command(
    name = "hot",
    description = {
      "Shows hot Regions by writes or reads, or the load on each store.",
      "",
      "A Region becomes hot after about 30 seconds of heavy use. The setting"
          + " hot-region-cache-hits-threshold controls that delay, and"
          + " hot-region-schedule-limit how many hot Regions move at a time; see 'cairn ctl"
          + " config show'.",
      ""
    },
    footer = {
      "",
      "Examples:",
      "  cairn ctl hot write",
      "  cairn ctl hot read --json",
      "  cairn ctl hot store"
    })
final class HotCtl extends CtlSubcommand {
  @SuppressWarnings("FieldCanBeFinal") // picocli sets it
  @Parameters(
      index = "0",
      paramLabel = "write|read|store",
      description = "Write-hot Regions, read-hot Regions, or load per store.")
  private String view = "";

  @Override
  public Integer call() {
    var pd = http();
    return switch (view) {
      case "write", "read" -> {
        var response = pd.get("/hotspot/regions/" + view);
        yield show(response, regions(response));
      }
      case "store" -> {
        var response = pd.get("/hotspot/stores");
        yield show(response, stores(response));
      }
      default -> throw usageError("'" + view + "' is not one of write, read, store");
    };
  }

  /// One row per Region, from its leader's statistics.
  private TextTable regions(JsonNode response) {
    var table =
        new TextTable("REGION", "LEADER", "PEERS", "BYTES/S", "KEYS/S", "PERIODS", "STORE-NAMES");
    response
        .path("as_leader")
        .valueStream()
        .flatMap(store -> store.path("statistics").valueStream())
        .sorted((a, b) -> Double.compare(bytes(b), bytes(a)))
        .forEach(region -> {
          var stores = region.path("stores").valueStream().map(JsonNode::asLong).toList();
          table.row(
              region.path("region_id").asText(),
              "store " + region.path("store_id").asText(),
              "stores " + stores.stream().map(String::valueOf).collect(Collectors.joining(", ")),
              Math.round(bytes(region)),
              Math.round(region.path("flow_keys").asDouble()),
              region.path("hot_degree").asText(),
              storeNames().pairs(stores));
        });
    return table.dropLastColumnIfEmpty();
  }

  private static double bytes(JsonNode region) {
    return region.path("flow_bytes").asDouble();
  }

  private TextTable stores(JsonNode response) {
    var table =
        new TextTable(
            "STORE", "WRITTEN BYTES/S", "WRITTEN KEYS/S", "READ BYTES/S", "READ KEYS/S", "NAME");
    response
        .path("bytes-write-rate")
        .properties()
        .forEach(entry -> {
          var cells = new ArrayList<Object>();
          cells.add(entry.getKey());
          Stream.of("bytes-write-rate", "keys-write-rate", "bytes-read-rate", "keys-read-rate")
              .forEach(rate ->
                  cells.add(Math.round(response.path(rate).path(entry.getKey()).asDouble())));
          cells.add(storeNames().name(Long.parseLong(entry.getKey())));
          table.row(cells.toArray());
        });
    return table.dropLastColumnIfEmpty();
  }
}
