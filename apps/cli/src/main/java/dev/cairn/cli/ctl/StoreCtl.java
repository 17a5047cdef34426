package dev.cairn.cli.ctl;

import dev.cairn.net.pdapi.StoreResponse;
import dev.cairn.tools.io.TextTable;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `cairn ctl store`.
@Command(
    name = "store",
    description = {
      "Lists stores, shows one, removes one, or changes how PD schedules it.",
      "",
      "States:",
      "  Up            serving",
      "  Disconnected  no heartbeat for 20 s",
      "  Down          no heartbeat for max-store-down-time (default 30m); PD replaces its"
          + " replicas",
      "  Offline       deleted; PD is moving its replicas away",
      "  Tombstone     empty and removed; its process can be stopped",
      "",
      "SLOW-SCORE rates its disks from 1 (healthy) to 100 (slow or hung). NAME is its label 'name', which all ctl commands accept in place of the ID.",
      ""
    },
    footer = {
      "",
      "To replace a machine, start a store on the new one, then delete the old store:",
      "  cairn ctl store delete 4",
      "  cairn ctl store 4                 repeat until it is Tombstone, then stop it",
      "  cairn ctl store remove-tombstone"
    },
    subcommands = {
      StoreSubcommands.Delete.class,
      StoreSubcommands.CancelDelete.class,
      StoreSubcommands.RemoveTombstone.class,
      StoreSubcommands.Label.class,
      StoreSubcommands.Weight.class,
      StoreSubcommands.Limit.class
    })
final class StoreCtl extends CtlSubcommand {
  @Parameters(
      arity = "0..1",
      paramLabel = "STORE",
      description = "Store ID or name. Default: all stores.")
  private @Nullable String selected;

  @Option(
      names = "--state",
      paramLabel = "STATE[,...]",
      split = ",",
      hideParamSyntax = true,
      description = "Only stores in these states. Default: all except Tombstone.")
  private List<String> states = List.of();

  @Override
  public Integer call() {
    if (selected != null) {
      var path = "/store/" + storeNames().id(selected);
      return show(path, StoreResponse.class, store -> lines(List.of(store)));
    }
    var path =
        states.isEmpty() ? "/stores" : "/stores/check?state=" + String.join("&state=", states);
    return show(path, StoreResponse.Listing.class, listing -> lines(listing.stores()));
  }

  private static List<String> lines(List<StoreResponse> stores) {
    var lines = new ArrayList<>(table(stores).lines());
    for (var entry : stores) {
      for (var problem : problems(entry.status())) {
        lines.add(StoreNames.describe(entry.store()) + ": " + problem);
      }
    }
    return lines;
  }

  private static List<String> problems(StoreResponse.Status status) {
    var problems = new ArrayList<>(status.healthReasons());
    problems.addAll(List.of(status.leadersDelayed(), status.formatMismatch(), status.repair()));
    if (!status.removalBlocked().isEmpty()) {
      problems.add("its removal cannot finish: " + status.removalBlocked());
    }
    problems.removeIf(String::isEmpty);
    return problems;
  }

  static TextTable table(List<StoreResponse> stores) {
    var table =
        new TextTable(
            "ID",
            "ADDRESS",
            "STATE",
            "LEADERS",
            "REGIONS",
            "USED",
            "FREE",
            "LABELS",
            "SLOW-SCORE",
            "NAME");
    for (var entry : stores) {
      var store = entry.store();
      var status = entry.status();
      table.row(
          store.id(),
          store.address(),
          store.stateName() + (status.health().isEmpty() ? "" : " (" + status.health() + ")"),
          status.leaderCount(),
          status.regionCount(),
          status.usedSize(),
          status.available(),
          labels(store),
          status.slowScore() == 0 ? "-" : status.slowScore(),
          StoreNames.nameIn(store));
    }
    return table.dropLastColumnIfEmpty();
  }

  private static String labels(StoreResponse.Meta store) {
    var labels = store.labels().stream().map(label -> label.key() + "=" + label.value()).toList();
    return labels.isEmpty() ? "-" : String.join(",", labels);
  }
}
