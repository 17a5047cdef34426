package dev.cairn.cli.ctl;

import com.fasterxml.jackson.databind.JsonNode;
import dev.cairn.pd.cluster.StoreMeta;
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
    var response = http().get(path());
    int code = show(response, table(response));
    if (!flags().json()) {
      for (var entry : response.has("stores") ? response.path("stores") : List.of(response)) {
        for (var problem : problems(entry.path("status"))) {
          say(describe(entry.path("store")) + ": " + problem);
        }
      }
    }
    return code;
  }

  private static String describe(JsonNode store) {
    return "store " + StoreMeta.title(store.path("id").asLong(), StoreNames.nameIn(store));
  }

  private static List<String> problems(JsonNode status) {
    var problems = new ArrayList<String>();
    status.path("health_reasons").forEach(reason -> problems.add(reason.asText()));
    if (status.has("leaders_delayed")) {
      problems.add(status.path("leaders_delayed").asText());
    }
    if (status.has("format_mismatch")) {
      problems.add(status.path("format_mismatch").asText());
    }
    if (status.has("repair")) {
      problems.add(status.path("repair").asText());
    }
    if (status.has("removal_blocked")) {
      problems.add("its removal cannot finish: " + status.path("removal_blocked").asText());
    }
    return problems;
  }

  private String path() {
    if (selected != null) {
      return "/store/" + storeNames().id(selected);
    }
    return states.isEmpty() ? "/stores" : "/stores/check?state=" + String.join("&state=", states);
  }

  static TextTable table(JsonNode response) {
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
    for (var entry : response.has("stores") ? response.path("stores") : List.of(response)) {
      var store = entry.path("store");
      var status = entry.path("status");
      table.row(
          store.path("id").asText(),
          store.path("address").asText(),
          store.path("state_name").asText() + health(status),
          status.path("leader_count").asText("0"),
          status.path("region_count").asText("0"),
          status.path("used_size").asText("-"),
          status.path("available").asText("-"),
          labels(store.path("labels")),
          status.path("slow_score").asText("-"),
          StoreNames.nameIn(store));
    }
    return table.dropLastColumnIfEmpty();
  }

  private static String health(JsonNode status) {
    return status.has("health") ? " (" + status.path("health").asText() + ")" : "";
  }

  private static String labels(JsonNode labels) {
    var out = new ArrayList<String>();
    labels.forEach(
        label -> out.add(label.path("key").asText() + "=" + label.path("value").asText()));
    return out.isEmpty() ? "-" : String.join(",", out);
  }
}
