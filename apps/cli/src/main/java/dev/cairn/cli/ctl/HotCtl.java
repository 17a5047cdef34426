package dev.cairn.cli.ctl;

import dev.cairn.net.pdapi.HotRegionsResponse;
import dev.cairn.tools.io.TextTable;
import java.util.Comparator;
import java.util.stream.Collectors;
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
    return switch (view) {
      case "write", "read" ->
          showTable("/hotspot/regions/" + view, HotRegionsResponse.class, this::regions);
      case "store" -> showTable("/hotspot/stores", HotRegionsResponse.Rates.class, this::stores);
      default -> throw usageError("'" + view + "' is not one of write, read, store");
    };
  }

  /// One row per Region, from its leader's statistics.
  private TextTable regions(HotRegionsResponse response) {
    var table =
        new TextTable("REGION", "LEADER", "PEERS", "BYTES/S", "KEYS/S", "PERIODS", "STORE-NAMES");
    response.asLeader().values().stream()
        .flatMap(store -> store.statistics().stream())
        .sorted(Comparator.comparingDouble(HotRegionsResponse.Peer::flowBytes).reversed())
        .forEach(region ->
            table.row(
                region.regionId(),
                "store " + region.storeId(),
                "stores "
                    + region.stores().stream()
                        .map(String::valueOf)
                        .collect(Collectors.joining(", ")),
                Math.round(region.flowBytes()),
                Math.round(region.flowKeys()),
                region.hotDegree(),
                storeNames().pairs(region.stores())));
    return table.dropLastColumnIfEmpty();
  }

  private TextTable stores(HotRegionsResponse.Rates response) {
    var table =
        new TextTable(
            "STORE", "WRITTEN BYTES/S", "WRITTEN KEYS/S", "READ BYTES/S", "READ KEYS/S", "NAME");
    for (long store : response.bytesWriteRate().keySet()) {
      table.row(
          store,
          Math.round(response.bytesWriteRate().getOrDefault(store, 0.0)),
          Math.round(response.keysWriteRate().getOrDefault(store, 0.0)),
          Math.round(response.bytesReadRate().getOrDefault(store, 0.0)),
          Math.round(response.keysReadRate().getOrDefault(store, 0.0)),
          storeNames().name(store));
    }
    return table.dropLastColumnIfEmpty();
  }
}
