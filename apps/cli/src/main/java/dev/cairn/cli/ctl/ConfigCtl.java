package dev.cairn.cli.ctl;

import com.fasterxml.jackson.databind.JsonNode;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cli.terminal.CommandGroup;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.net.pdapi.GcResponse;
import dev.cairn.tools.io.ErrorLine;
import dev.cairn.tools.io.PdHttpClient;
import dev.cairn.tools.io.TextTable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `cairn ctl config`.
@Command(
    name = "config",
    description = {
      "Shows or changes the configuration of PD, or of stores with --store, at run time.",
      "",
      "Changes are persistent and override the startup configuration. Each limit is the maximum"
          + " number of concurrent operators of one kind; 0 disables that kind:",
      "",
      "  leader-schedule-limit    leader transfers that balance stores",
      "  region-schedule-limit    replica moves that balance stores",
      "  replica-schedule-limit   additions and replacements of missing replicas",
      "  merge-schedule-limit     merges of small Regions into adjacent ones",
      "",
      "gc-life-time (default 10m) is how long old versions stay readable; 0 keeps them forever.",
      ""
    },
    footer = {
      "",
      "Examples:",
      "  cairn ctl config show",
      "  cairn ctl config set max-replicas 5",
      "  cairn ctl config set max-store-down-time 1h",
      "  cairn ctl config set location-labels zone,host",
      "  cairn ctl config set halt-scheduling true",
      "  cairn ctl config set merge-schedule-limit 0 --for 600",
      "  cairn ctl config show --store 4",
      "  cairn ctl config set --store all log.level debug",
      "  cairn ctl config set --store all log.level default"
    },
    subcommands = {ConfigCtl.Show.class, ConfigCtl.Set.class})
final class ConfigCtl extends CommandGroup {
  private ConfigCtl() {}

  /// `cairn ctl config show`.
  @Command(name = "show", description = "Shows all settings.")
  static final class Show extends CtlSubcommand {
    @Option(
        names = "--store",
        paramLabel = "STORE",
        description =
            "Show the settings of the store with this ID or name instead of PD's; * marks changed settings.")
    private @Nullable String store;

    @Override
    public Integer call() {
      return store == null
          ? showPdConfig()
          : showStoreConfig(flags().stores(storeNames().id(store)).getFirst());
    }

    private int showPdConfig() {
      var response = http().get("/config");
      var table = new TextTable("GROUP", "SETTING", "VALUE");
      for (var group : response.properties()) {
        for (var setting : group.getValue().properties()) {
          var value = setting.getValue().asText();
          table.row(group.getKey(), setting.getKey(), value.isEmpty() ? "-" : value);
        }
      }
      return show(response, table);
    }

    private int showStoreConfig(StoreStatusClient storeHttp) {
      var response = PdHttpClient.parse(storeHttp.get("/config"));
      var changed = PdHttpClient.parse(storeHttp.get("/config/changed"));
      var table = new TextTable("SETTING", "VALUE", "");
      addAll("", response, changed, table);
      return show(response, table);
    }

    private static void addAll(String prefix, JsonNode group, JsonNode changed, TextTable table) {
      for (var entry : group.properties()) {
        var key = prefix + entry.getKey();
        var value = entry.getValue();
        if (value.isObject() && !value.isEmpty()) {
          addAll(key + ".", value, changed, table);
        } else {
          var text = value.isContainerNode() ? value.toString() : value.asText();
          var configured = changed.path(key).asText("");
          var mark = changed.has(key) ? "* " + (configured.equals(text) ? "" : configured) : "";
          table.row(key, text.isEmpty() ? "-" : text, mark.strip());
        }
      }
    }
  }

  /// `cairn ctl config set`.
  @Command(
      name = "set",
      description =
          "Changes one setting, permanently or for a limited time. Fails for a setting that would have no effect.")
  static final class Set extends PdChangeCommand {
    @SuppressWarnings("FieldCanBeFinal") // picocli sets it
    @Parameters(
        index = "0",
        paramLabel = "SETTING",
        description = "Setting name, as listed by 'config show'.")
    private String setting = "";

    @SuppressWarnings("FieldCanBeFinal") // picocli sets it
    @Parameters(
        index = "1",
        paramLabel = "VALUE",
        description = "New value, such as 45m, 54MiB, true or 8.")
    private String value = "";

    @Option(
        names = "--for",
        paramLabel = "SECONDS",
        description =
            "Apply the change for this long only; 0 removes a temporary change. Only for settings in"
                + " the schedule group.")
    private @Nullable Long seconds;

    @Option(
        names = "--store",
        paramLabel = "STORE|all",
        description =
            "Change one store, by ID or name, or all stores instead of PD. The value 'default' reverts a change.")
    private @Nullable String store;

    @Override
    public Integer call() {
      return store == null ? super.call() : changeStores(store);
    }

    private int changeStores(String selector) {
      if (seconds != null) {
        throw new CairnException(
            ErrorCode.CONFIG_INVALID,
            "--for cannot be combined with --store: a store has no temporary settings");
      }
      int exit = Exit.OK;
      var body = NODES.objectNode();
      body.put(setting, value.equals("default") ? null : value);
      Long chosen = selector.equals("all") ? null : storeNames().idOrFail(selector);
      for (var entry : flags().stores(chosen)) {
        try {
          if (!value.equals("default")) {
            SettingEffects.checkStoreKey(entry, setting);
          }
          var response = PdHttpClient.parse(entry.post("/config", body));
          if (response.has("warning")) {
            throw new CairnException(
                ErrorCode.REQUEST_FAILED,
                entry.describe() + ": " + response.path("warning").asText());
          }
          boolean needsRestart = !response.path("after_restart").isEmpty();
          var result = needsRestart ? "takes effect after a restart" : "done";
          say(entry.describe() + ": " + result);
        } catch (CairnException failure) {
          note("cairn: " + ErrorLine.of(failure));
          exit = Exit.FAILED;
        }
      }
      return exit;
    }

    @Override
    JsonNode send(PdHttpClient pd) {
      boolean endsOverride = seconds != null && seconds == 0;
      if (setting.substring(setting.indexOf('.') + 1).equals("gc-life-time") && !endsOverride) {
        SettingEffects.checkGcLifeTime(pd.get("/gc", GcResponse.class)).forEach(this::note);
      }
      var path = "/config?strict=true" + (seconds == null ? "" : "&ttlSecond=" + seconds);
      return pd.send("POST", path, NODES.objectNode().put(setting, value));
    }
  }
}
