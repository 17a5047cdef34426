package dev.cairn.cli.ctl;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.fasterxml.jackson.databind.JsonNode;
import dev.cairn.cli.raw.KeyText;
import dev.cairn.cli.terminal.CommandGroup;
import dev.cairn.net.pdapi.PdJson;
import dev.cairn.tools.io.PdHttpClient;
import dev.cairn.tools.io.TextTable;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `cairn ctl scheduler`.
@Command(
    name = "scheduler",
    description = {
      "Lists and configures the schedulers with which PD balances stores.",
      "",
      "Enabled by default:",
      "",
      "  balance-leader-scheduler        balances leaders across stores",
      "  balance-region-scheduler        balances disk usage across stores",
      "  balance-hot-region-scheduler    spreads hot Regions across stores",
      "  evict-slow-store-scheduler      moves leaders off a store with a slow disk",
      "  evict-stopping-store-scheduler  moves leaders off a store that is shutting down",
      "",
      "Optional, with their arguments for 'add':",
      "",
      "  evict-leader-scheduler STORE    keeps all leaders off a store, e.g. for maintenance",
      "  grant-leader-scheduler STORE    makes a store the leader of all its Regions",
      "  scatter-range-scheduler START END NAME",
      "                                  balances the Regions of a key range, such as one table",
      "  grant-hot-region-scheduler LEADER STORE,STORE,...",
      "                                  keeps hot Regions on these stores",
      "  label-scheduler                 moves leaders off stores with a reject-leader label",
      "  shuffle-leader-scheduler, shuffle-region-scheduler, shuffle-hot-region-scheduler LIMIT",
      "                                  move leaders and replicas continuously, for tests",
      "",
      "PD repairs missing and failed replicas whichever schedulers are enabled.",
      ""
    },
    footer = {
      "",
      "Examples:",
      "  cairn ctl scheduler list",
      "  cairn ctl scheduler add evict-leader-scheduler 4",
      "  cairn ctl scheduler remove evict-leader-scheduler 4",
      "  cairn ctl scheduler add scatter-range-scheduler user/ user0 users",
      "  cairn ctl scheduler remove scatter-range-users",
      "  cairn ctl scheduler set balance-leader-scheduler batch 8",
      "  cairn ctl scheduler pause balance-region-scheduler 600"
    },
    subcommands = {
      SchedulerCtl.ListAll.class,
      SchedulerCtl.Add.class,
      SchedulerCtl.Set.class,
      SchedulerCtl.Remove.class,
      SchedulerCtl.Pause.class
    })
final class SchedulerCtl extends CommandGroup {
  private static final String PATH = "/schedulers";

  /// The request fields for each scheduler's arguments, in order.
  private static final Map<String, List<String>> ARGUMENT_FIELDS =
      Map.of(
          "evict-leader-scheduler", List.of("store_id"),
          "grant-leader-scheduler", List.of("store_id"),
          "grant-hot-region-scheduler", List.of("store-leader-id", "store-id"),
          "scatter-range-scheduler", List.of("start_key", "end_key", "range_name"),
          "shuffle-hot-region-scheduler", List.of("limit"));

  private SchedulerCtl() {}

  /// `cairn ctl scheduler list`.
  @Command(name = "list", description = "Lists the enabled schedulers and their configuration.")
  static final class ListAll extends CtlSubcommand {
    @Override
    public Integer call() {
      var http = http();
      var response = http.get(PATH);
      var paused = List.of(http.get(PATH + "?status=paused", String[].class));
      var table = new TextTable("SCHEDULER", "STATE", "SETTINGS");
      for (var name : PdJson.read(PATH, response, String[].class)) {
        var settings =
            flags().json()
                ? ""
                : http.get("/scheduler-config/" + MemberCtl.urlEncode(name)).toString();
        table.row(name, paused.contains(name) ? "paused" : "on", settings);
      }
      return show(response, table);
    }
  }

  /// A command that changes one scheduler.
  abstract static class SchedulerChangeCommand extends PdChangeCommand {
    @SuppressWarnings("FieldCanBeFinal") // picocli sets it
    @Parameters(index = "0", paramLabel = "SCHEDULER", description = "Scheduler name.")
    private String name = "";

    String name() {
      return name;
    }

    String encodedName() {
      return MemberCtl.urlEncode(name);
    }
  }

  /// `cairn ctl scheduler add`.
  @Command(name = "add", description = "Enables a scheduler.")
  static final class Add extends SchedulerChangeCommand {
    @SuppressWarnings("FieldCanBeFinal") // picocli sets it
    @Parameters(
        index = "1..*",
        arity = "0..*",
        paramLabel = "VALUE",
        description = "Scheduler arguments; see 'cairn ctl scheduler --help'.")
    private List<String> values = new ArrayList<>();

    @Override
    JsonNode send(PdHttpClient pd) {
      var fields = ARGUMENT_FIELDS.getOrDefault(name(), List.of());
      if (values.size() > fields.size()) {
        throw usageError(
            name() + " takes " + (fields.isEmpty() ? "no arguments" : String.join(", ", fields)));
      }
      var body = NODES.objectNode().put("name", name());
      for (int i = 0; i < values.size(); i++) {
        body.set(fields.get(i), field(fields.get(i), values.get(i)));
      }
      return pd.send("POST", PATH, body);
    }

    private JsonNode field(String name, String value) {
      return switch (name) {
        case "store_id" -> NODES.numberNode(storeNames().idOrFail(value));
        case "store-leader-id", "store-id" -> NODES.textNode(storeIds(value));
        case "limit" ->
            value.matches("[0-9]{1,18}")
                ? NODES.numberNode(Long.parseLong(value))
                : NODES.textNode(value);
        case "start_key", "end_key" -> {
          var bytes = new KeyText(false).parse(value, name).toString(ISO_8859_1);
          yield NODES.textNode(URLEncoder.encode(bytes, ISO_8859_1));
        }
        default -> NODES.textNode(value);
      };
    }

    private String storeIds(String stores) {
      return Arrays.stream(stores.split(",", -1))
          .map(store -> Long.toString(storeNames().idOrFail(store.strip())))
          .collect(Collectors.joining(","));
    }
  }

  /// `cairn ctl scheduler set`.
  @Command(name = "set", description = "Changes a scheduler's configuration.")
  static final class Set extends SchedulerChangeCommand {
    @SuppressWarnings("FieldCanBeFinal") // picocli sets it
    @Parameters(
        index = "1",
        paramLabel = "SETTING",
        description = "Setting name, as listed by 'scheduler list'.")
    private String setting = "";

    @SuppressWarnings("FieldCanBeFinal") // picocli sets it
    @Parameters(index = "2", paramLabel = "VALUE", description = "New value, such as 8.")
    private String value = "";

    @Override
    JsonNode send(PdHttpClient pd) {
      var body = NODES.objectNode().put(setting, value);
      return pd.send("POST", "/scheduler-config/" + encodedName() + "/config", body);
    }
  }

  /// `cairn ctl scheduler remove`.
  @Command(name = "remove", description = "Disables a scheduler.")
  static final class Remove extends SchedulerChangeCommand {
    @Parameters(
        index = "1",
        arity = "0..1",
        paramLabel = "STORE",
        description = "Disable it only for the store with this ID or name.")
    private @Nullable String store;

    @Override
    JsonNode send(PdHttpClient pd) {
      return pd.send(
          "DELETE",
          PATH + "/" + encodedName() + (store == null ? "" : "-" + storeNames().id(store)),
          null);
    }
  }

  /// `cairn ctl scheduler pause`.
  @Command(name = "pause", description = "Pauses a scheduler, or all of them with the name 'all'.")
  static final class Pause extends SchedulerChangeCommand {
    @Parameters(
        index = "1",
        paramLabel = "SECONDS",
        description = "Length of the pause; 0 resumes.")
    private long seconds;

    @Override
    JsonNode send(PdHttpClient pd) {
      return pd.send("POST", PATH + "/" + encodedName(), NODES.objectNode().put("delay", seconds));
    }
  }
}
