package dev.cairn.cli.ctl;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.net.pdapi.PdJson;
import dev.cairn.net.pdapi.StoreResponse;
import dev.cairn.tools.io.PdHttpClient;
import dev.cairn.tools.io.TextTable;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The subcommands of `cairn ctl store` that change stores. Each prints the effect or, with
/// `--json`, the store's new state.
final class StoreSubcommands {
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

  private StoreSubcommands() {}

  /// A command that changes one store.
  abstract static class StoreChangeCommand extends CtlSubcommand {
    @SuppressWarnings("FieldCanBeFinal") // picocli sets it
    @Parameters(index = "0", paramLabel = "STORE", description = "Store ID or name.")
    private String selected = "";

    /// Applies the change and returns the message to print.
    abstract String change(PdHttpClient pd, String store);

    @Override
    public Integer call() {
      var pd = http();
      var store = "/store/" + id();
      var message = change(pd, store);
      say(flags().json() ? PdHttpClient.pretty(pd.get(store)) : message);
      return Exit.OK;
    }

    long id() {
      return storeNames().id(selected);
    }

    String name() {
      return storeNames().describe(id());
    }
  }

  /// `cairn ctl store delete`.
  @Command(
      name = "delete",
      description = {
        "Removes a store: PD moves all its replicas away, then marks it Tombstone.",
        "",
        "The store keeps serving meanwhile; do not stop it before it is Tombstone. Enough stores"
            + " must remain for all replicas. Undo with 'cairn ctl store cancel-delete ID'.",
        ""
      },
      footer = {
        "",
        "Examples:",
        "  cairn ctl store delete 4",
        "  cairn ctl store delete 4 --force"
      })
  static final class Delete extends StoreChangeCommand {
    @Option(
        names = "--force",
        description = {
          "The machine or its disk is lost. Nothing is read from the store, it can never rejoin,"
              + " and PD does not check that enough stores remain."
        })
    private boolean force;

    @Override
    String change(PdHttpClient pd, String store) {
      pd.send("DELETE", store + (force ? "?force" : ""), null);
      var regions = pd.store(id()).status().regionCount();
      return force
          ? name()
              + " is marked as destroyed; "
              + regions
              + " Regions will get a new replica on another store"
          : name()
              + " is going offline with "
              + regions
              + " Regions left to move; stop it when 'cairn ctl store "
              + id()
              + "' shows Tombstone";
    }
  }

  /// `cairn ctl store cancel-delete`.
  @Command(
      name = "cancel-delete",
      description = {
        "Cancels the removal of a store. Not possible after --force or once it is Tombstone.",
        ""
      })
  static final class CancelDelete extends StoreChangeCommand {
    @Override
    String change(PdHttpClient pd, String store) {
      pd.send("POST", store + "/state?state=Up", null);
      return name() + " is no longer being removed";
    }
  }

  /// `cairn ctl store remove-tombstone`.
  @Command(
      name = "remove-tombstone",
      description = {
        "Deletes the records of all Tombstone stores.",
        "",
        "PD keeps their IDs, so that nothing waits for these stores and no ID is reused.",
        ""
      })
  static final class RemoveTombstone extends PdChangeCommand {
    @Override
    JsonNode send(PdHttpClient pd) {
      return pd.send("DELETE", "/stores/remove-tombstone", null);
    }
  }

  /// `cairn ctl store label`.
  @Command(
      name = "label",
      description = {
        "Sets a store's labels, which PD uses to isolate replicas by location.",
        "",
        "They survive a restart of the store, except those that its own --labels set too.",
        ""
      },
      footer = {
        "",
        "Examples:",
        "  cairn ctl store label 4 zone=a rack=7",
        "  cairn ctl store label 4 --remove rack"
      })
  static final class Label extends StoreChangeCommand {
    @SuppressWarnings("FieldCanBeFinal") // picocli sets it
    @Parameters(
        index = "1..*",
        paramLabel = "KEY=VALUE",
        description = "Labels to set on the store.")
    private Map<String, String> labels = new LinkedHashMap<>();

    @Option(names = "--replace", description = "Remove all other labels of the store.")
    private boolean replace;

    @Option(
        names = "--remove",
        paramLabel = "KEY[,...]",
        split = ",",
        hideParamSyntax = true,
        description = "Labels to remove.")
    private List<String> removed = List.of();

    @Override
    String change(PdHttpClient pd, String store) {
      if (labels.isEmpty() && removed.isEmpty() && !replace) {
        throw usageError("specify KEY=VALUE or --remove KEY");
      }
      for (var key : removed) {
        pd.send("DELETE", store + "/label", NODES.textNode(key));
      }
      if (!labels.isEmpty() || replace) {
        var body = NODES.objectNode();
        labels.forEach(body::put);
        pd.send("POST", store + "/label" + (replace ? "?force" : ""), body);
      }
      return String.join("\n", StoreCtl.table(List.of(pd.store(id()))).lines());
    }
  }

  /// `cairn ctl store weight`.
  @Command(
      name = "weight",
      description = {
        "Sets a store's share of leaders and replicas relative to other stores. Default: 1 1.",
        ""
      },
      footer = {
        "",
        "For a machine twice as large as the others:",
        "  cairn ctl store weight 4 2 2"
      })
  static final class Weight extends StoreChangeCommand {
    @Parameters(index = "1", paramLabel = "LEADERS", description = "Leader weight.")
    private double leaders;

    @Parameters(index = "2", paramLabel = "REGIONS", description = "Region (replica) weight.")
    private double regions;

    @Override
    String change(PdHttpClient pd, String store) {
      pd.send(
          "POST",
          store + "/weight",
          NODES.objectNode().put("leader", leaders).put("region", regions));
      return name() + " has leader weight " + leaders + " and Region weight " + regions;
    }
  }

  /// `cairn ctl store limit`.
  @Command(
      name = "limit",
      description = {
        "Shows or sets how many peers PD may add to or remove from a store per minute.",
        "",
        "A higher limit fills or drains stores faster, and uses more disk and network bandwidth.",
        ""
      },
      footer = {
        "",
        "Examples:",
        "  cairn ctl store limit",
        "  cairn ctl store limit all 60",
        "  cairn ctl store limit 4 5 add-peer",
        "  cairn ctl store limit disk=hdd 5",
        "  cairn ctl store limit all 600 --for 3600"
      })
  static final class Limit extends CtlSubcommand {
    @Parameters(
        index = "0",
        arity = "0..1",
        paramLabel = "STORE|all|KEY=VALUE",
        description =
            "One store by ID or name, all current and future stores, or the stores that have this label now.")
    private @Nullable String selector;

    @Parameters(
        index = "1",
        arity = "0..1",
        paramLabel = "RATE",
        description = "Maximum peer additions or removals per minute.")
    private @Nullable Double rate;

    @Parameters(
        index = "2",
        arity = "0..1",
        paramLabel = "add-peer|remove-peer",
        description = "Limit only additions or only removals. Default: both.")
    private @Nullable String kind;

    @Option(
        names = "--for",
        paramLabel = "SECONDS",
        description =
            "Apply the limit for this long only; 0 removes a temporary limit. Not with KEY=VALUE.")
    private @Nullable Long seconds;

    @Override
    public Integer call() {
      var pd = http();
      if (selector != null) {
        if (rate == null) {
          throw usageError("missing rate in peers per minute: limit " + selector + " RATE");
        }
        set(pd, selector, rate);
      }
      var limits = pd.get("/stores/limit");
      return show(limits, table(limits));
    }

    private void set(PdHttpClient pd, String store, double perMinute) {
      var body = NODES.objectNode().put("rate", perMinute);
      if (kind != null) {
        body.put("type", kind);
      }
      int equals = store.indexOf('=');
      if (equals > 0) {
        var key = store.substring(0, equals);
        var value = store.substring(equals + 1);
        requireStoreWithLabel(pd, key, value);
        body.putObject("labels").put(key, value);
      }
      boolean isOneStore = equals <= 0 && !store.equals("all");
      var path = isOneStore ? "/store/" + storeNames().id(store) + "/limit" : "/stores/limit";
      pd.send("POST", path + (seconds == null ? "" : "?ttlSecond=" + seconds), body);
    }

    /// PD reports success also if the label matches no store.
    private static void requireStoreWithLabel(PdHttpClient pd, String key, String value) {
      if (pd.stores().stream().noneMatch(entry -> entry.store().hasLabel(key, value))) {
        throw new CairnException(
            ErrorCode.REQUEST_FAILED, "no store has the label " + key + "=" + value);
      }
    }

    private TextTable table(JsonNode limits) {
      var table = new TextTable("STORE", "ADD-PEER/MIN", "REMOVE-PEER/MIN", "NAME");
      limits
          .properties()
          .forEach(entry -> {
            var limit = PdJson.read("/stores/limit", entry.getValue(), StoreResponse.Limit.class);
            table.row(
                entry.getKey(),
                limit.addPeer(),
                limit.removePeer(),
                storeNames().name(Long.parseLong(entry.getKey())));
          });
      return table.dropLastColumnIfEmpty();
    }
  }
}
