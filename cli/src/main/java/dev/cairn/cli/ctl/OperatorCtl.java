package dev.cairn.cli.ctl;

import com.fasterxml.jackson.databind.JsonNode;
import dev.cairn.cli.terminal.CommandGroup;
import dev.cairn.cli.terminal.Console;
import dev.cairn.tools.io.PdHttp;
import dev.cairn.tools.io.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `cairn ctl operator`.
@Command(
    name = "operator",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    description = {
      "Shows what PD is doing to Regions, and has something done to one.",
      "",
      "  transfer-leader REGION STORE     that store leads",
      "  transfer-peer   REGION FROM TO   the replica moves from one store to the other",
      "  add-peer        REGION STORE     another replica; also add-learner",
      "  remove-peer     REGION STORE     one replica less",
      "  merge-region    REGION OTHER     becomes a part of the one beside it",
      "  scatter-region  REGION           replicas and leader go where there are few",
      "",
      "No operator leaves a Region without a live majority. PD may undo what does not fit its",
      "settings: who wants more replicas for good sets max-replicas.",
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

  /// What the numbers behind an operator's name mean.
  private static final Map<String, List<String>> FORMS =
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
  @Command(
      name = "list",
      mixinStandardHelpOptions = true,
      description = "Shows the operators under way.")
  static final class ListAll implements Callable<Integer> {
    private final Console console;

    @Mixin private final CtlFlags flags = new CtlFlags();

    ListAll(Console console) {
      this.console = console;
    }

    @Override
    public Integer call() {
      var answer = flags.http().get(PATH + "?object");
      var table = new Table("REGION", "OPERATOR", "KIND", "STEPS");
      for (var one : answer) {
        table.row(
            one.path("region_id").asText(),
            one.path("desc").asText(),
            one.path("kind_name").asText(),
            one.path("brief").asText());
      }
      return flags.show(console, answer, table);
    }
  }

  /// `cairn ctl operator add`.
  @Command(
      name = "add",
      mixinStandardHelpOptions = true,
      description = "Has something done to a Region, see 'cairn ctl operator --help'.")
  static final class Add extends PdChange {
    @SuppressWarnings("FieldCanBeFinal") // picocli sets it
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @SuppressWarnings("FieldCanBeFinal") // picocli sets it
    @Parameters(index = "0", paramLabel = "OPERATOR", description = "What, as transfer-leader.")
    private String name = "";

    @Parameters(
        index = "1..*",
        arity = "1..*",
        paramLabel = "ID",
        description = "Region and stores, in that order.")
    private final List<Long> ids = new ArrayList<>();

    Add(Console console) {
      super(console);
    }

    @Override
    JsonNode send(PdHttp pd) {
      var fields = FORMS.get(name);
      if (fields == null) {
        throw new ParameterException(
            spec.commandLine(),
            "no operator '%s'; there are: %s"
                .formatted(name, String.join(", ", FORMS.keySet().stream().sorted().toList())));
      }
      if (fields.size() != ids.size()) {
        throw new ParameterException(
            spec.commandLine(), name + " needs " + String.join(", ", fields));
      }
      var form = NODES.objectNode().put("name", name);
      for (int i = 0; i < ids.size(); i++) {
        form.put(fields.get(i), ids.get(i));
      }
      return pd.send("POST", PATH, form);
    }
  }

  /// `cairn ctl operator remove`.
  @Command(
      name = "remove",
      mixinStandardHelpOptions = true,
      description = "Gives up what is being done to a Region.")
  static final class Remove extends PdChange {
    @Parameters(index = "0", paramLabel = "REGION", description = "The Region's id.")
    private long region;

    Remove(Console console) {
      super(console);
    }

    @Override
    JsonNode send(PdHttp pd) {
      return pd.send("DELETE", PATH + "/" + region, null);
    }
  }
}
