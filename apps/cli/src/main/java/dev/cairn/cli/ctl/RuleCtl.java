package dev.cairn.cli.ctl;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.cairn.base.bytes.Printable;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.net.json.Json;
import dev.cairn.net.pdapi.PdJson;
import dev.cairn.net.pdapi.RuleResponse;
import dev.cairn.tools.io.TextTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `cairn ctl rule`.
@Command(
    name = "rule",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    description = {
      "Shows or changes placement rules, which set the number and location of replicas.",
      "",
      "The rule pd/default covers all keys; its count is max-replicas. Other rules add replicas"
          + " or override it within their key ranges.",
      ""
    },
    footer = {
      "",
      "Examples:",
      "  cairn ctl rule show",
      "  cairn ctl rule show --region 4",
      "  cairn ctl rule set rules.json",
      "  cairn ctl rule remove mine ssd",
      "",
      "This rules.json adds a learner on a store labelled disk=hdd for keys that start with 'a':",
      "  [{\"group_id\": \"mine\", \"id\": \"archive\", \"role\": \"learner\", \"count\": 1,",
      "    \"start_key\": \"61\", \"end_key\": \"62\",",
      "    \"label_constraints\": [{\"key\": \"disk\", \"op\": \"in\", \"values\": [\"hdd\"]}]}]"
    },
    subcommands = {RuleCtl.Show.class, RuleCtl.Set.class, RuleCtl.Remove.class})
final class RuleCtl implements Runnable {
  private RuleCtl() {}

  @SuppressWarnings("FieldCanBeFinal") // picocli sets it
  @Spec
  private CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "missing subcommand: show, set or remove");
  }

  /// `cairn ctl rule show`.
  @Command(name = "show", description = "Lists all rules, or those that apply to a Region.")
  static final class Show extends CtlSubcommand {
    @Option(
        names = "--region",
        paramLabel = "ID",
        description = "Only rules that apply to this Region.")
    private @Nullable Long region;

    @Override
    public Integer call() {
      var path = region == null ? "/config/rules" : "/config/rules/region/" + region;
      var response = http().get(path);
      var table = new TextTable("GROUP", "RULE", "FROM", "TO", "ROLE", "COUNT", "WHERE");
      // An empty list may arrive as null.
      for (var json : response) {
        var rule = PdJson.read(path, json, RuleResponse.class);
        table.row(
            rule.groupId(),
            rule.id(),
            key(rule.startKey()),
            key(rule.endKey()),
            rule.role(),
            rule.count(),
            formatConstraints(rule));
      }
      return show(response, table);
    }

    private static String key(String hex) {
      var text = Printable.of(HexFormat.of().parseHex(hex));
      return text.isEmpty() ? "(none)" : text;
    }

    private static String formatConstraints(RuleResponse rule) {
      var out =
          rule.labelConstraints().stream()
              .map(one ->
                  (one.key() + " " + one.op() + " " + String.join(",", one.values())).strip())
              .toList();
      return out.isEmpty() ? "anywhere" : String.join("; ", out);
    }
  }

  /// `cairn ctl rule set`.
  @Command(
      name = "set",
      description = {
        "Adds the rules in a file, replacing those with the same group and ID.",
        "",
        "The change is atomic: if one rule is rejected, none is applied.",
        ""
      })
  static final class Set extends CtlSubcommand {
    @SuppressWarnings("FieldCanBeFinal") // picocli sets it
    @Parameters(paramLabel = "FILE", description = "JSON file with one rule or an array of rules.")
    private Path file = Path.of("");

    @Override
    public Integer call() {
      var read = read();
      var batch = Json.MAPPER.createArrayNode();
      for (var rule : read.isArray() ? read : List.of(read)) {
        if (!rule.isObject()) {
          throw new CairnException(
              ErrorCode.CONFIG_INVALID, file + ": " + rule + " is not a rule object");
        }
        batch.addObject().put("action", "add").setAll((ObjectNode) rule);
      }
      say(http().send("POST", "/config/rules/batch", batch).asText());
      return Exit.OK;
    }

    private JsonNode read() {
      try {
        return Json.MAPPER.readTree(Files.readString(file));
      } catch (JsonProcessingException e) {
        throw new CairnException(
            ErrorCode.CONFIG_INVALID, file + " is not JSON: " + e.getOriginalMessage(), e);
      } catch (IOException e) {
        throw new CairnException(ErrorCode.CONFIG_INVALID, "cannot read " + file, e);
      }
    }
  }

  /// `cairn ctl rule remove`.
  @Command(name = "remove", description = "Removes a rule.")
  static final class Remove extends CtlSubcommand {
    @SuppressWarnings("FieldCanBeFinal") // picocli sets it
    @Parameters(
        index = "0",
        paramLabel = "GROUP",
        description = "Group ID, as listed by 'rule show'.")
    private String group = "";

    @SuppressWarnings("FieldCanBeFinal") // picocli sets it
    @Parameters(
        index = "1",
        paramLabel = "RULE",
        description = "Rule ID, as listed by 'rule show'.")
    private String name = "";

    @Override
    public Integer call() {
      var path = "/config/rule/" + MemberCtl.urlEncode(group) + "/" + MemberCtl.urlEncode(name);
      var _ = http().get(path);
      say(http().send("DELETE", path, null).asText());
      return Exit.OK;
    }
  }
}
