package dev.cairn.cli.ctl;

import com.fasterxml.jackson.databind.JsonNode;
import dev.cairn.cli.terminal.CommandGroup;
import dev.cairn.net.pdapi.OperatorResponse;
import dev.cairn.tools.io.PdHttpClient;
import dev.cairn.tools.io.TextTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `cairn ctl operator`.
@Command(
    name = "operator",
    description = {
      "Lists, adds or cancels operators, which are PD's scheduling tasks for one Region.",
      "",
      "  transfer-leader REGION STORE     transfer the leader to STORE",
      "  transfer-peer   REGION FROM TO   move a replica from one store to another",
      "  add-peer        REGION STORE     add a voter on STORE; add-learner adds a learner",
      "  remove-peer     REGION STORE     remove the replica on STORE",
      "  merge-region    REGION OTHER     merge REGION into the adjacent Region OTHER",
      "  scatter-region  REGION           move replicas and leader to stores that have few",
      "",
      "No operator leaves a Region without a live majority. PD may revert changes that conflict"
          + " with its configuration; to keep more replicas, set max-replicas.",
      ""
    },
    footer = {
      "",
      "Examples:",
      "  cairn ctl operator list",
      "  cairn ctl operator add transfer-leader 4 2",
      "  cairn ctl operator remove 4"
    },
    subcommands = {OperatorCtl.ListAll.class, OperatorCtl.Add.class, OperatorCtl.Remove.class})
final class OperatorCtl extends CommandGroup {
  private static final String PATH = "/operators";

  /// The request fields for each operator's arguments, in order.
  private static final Map<String, List<String>> ARGUMENT_FIELDS =
      Map.of(
          "transfer-leader", List.of("region_id", "to_store_id"),
          "transfer-peer", List.of("region_id", "from_store_id", "to_store_id"),
          "add-peer", List.of("region_id", "store_id"),
          "add-learner", List.of("region_id", "store_id"),
          "remove-peer", List.of("region_id", "store_id"),
          "merge-region", List.of("source_region_id", "target_region_id"),
          "scatter-region", List.of("region_id"));

  private OperatorCtl() {}

  /// `cairn ctl operator list`.
  @Command(name = "list", description = "Lists the running operators.")
  static final class ListAll extends CtlSubcommand {
    @Override
    public Integer call() {
      return show(PATH + "?object", OperatorResponse[].class, ListAll::lines);
    }

    private static List<String> lines(OperatorResponse[] operators) {
      var table = new TextTable("REGION", "OPERATOR", "KIND", "STEPS");
      for (var entry : operators) {
        table.row(entry.regionId(), entry.desc(), entry.kindName(), entry.brief());
      }
      return table.lines();
    }
  }

  /// `cairn ctl operator add`.
  @Command(name = "add", description = "Adds an operator; 'cairn ctl operator --help' lists them.")
  static final class Add extends PdChangeCommand {
    @SuppressWarnings("FieldCanBeFinal") // picocli sets it
    @Parameters(
        index = "0",
        paramLabel = "OPERATOR",
        description = "Operator name, such as transfer-leader.")
    private String name = "";

    @SuppressWarnings("FieldCanBeFinal") // picocli sets it
    @Parameters(
        index = "1..*",
        arity = "1..*",
        paramLabel = "ID",
        description = "The Region ID, then the operator's other IDs. A store may be given by name.")
    private List<String> ids = new ArrayList<>();

    @Override
    JsonNode send(PdHttpClient pd) {
      var fields = ARGUMENT_FIELDS.get(name);
      if (fields == null) {
        throw usageError(
            "unknown operator '%s'; expected one of: %s"
                .formatted(
                    name, String.join(", ", ARGUMENT_FIELDS.keySet().stream().sorted().toList())));
      }
      if (fields.size() != ids.size()) {
        throw usageError(name + " needs " + String.join(", ", fields));
      }
      var body = NODES.objectNode().put("name", name);
      for (int i = 0; i < ids.size(); i++) {
        body.put(fields.get(i), id(fields.get(i), ids.get(i)));
      }
      var response = pd.send("POST", PATH, body);
      note(
          "the change is only requested and can still fail; follow it with 'cairn ctl operator list' and 'cairn ctl region %s'"
              .formatted(ids.getFirst()));
      return response;
    }

    private long id(String field, String argument) {
      if (field.endsWith("store_id")) {
        return storeNames().id(argument);
      }
      if (!argument.matches("[0-9]{1,18}")) {
        throw usageError("'" + argument + "' is not a Region ID");
      }
      return Long.parseLong(argument);
    }
  }

  /// `cairn ctl operator remove`.
  @Command(name = "remove", description = "Cancels the running operator of a Region.")
  static final class Remove extends PdChangeCommand {
    @Parameters(index = "0", paramLabel = "REGION", description = "Region ID.")
    private long region;

    @Override
    JsonNode send(PdHttpClient pd) {
      return pd.send("DELETE", PATH + "/" + region, null);
    }
  }
}
