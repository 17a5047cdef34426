package dev.cairn.cli.ctl;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.cairn.cli.terminal.Console;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.tools.io.PdHttpClient;
import dev.cairn.tools.io.TextTable;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `cairn ctl member`.
@SuppressWarnings("FieldCanBeFinal") // picocli sets them
@Command(
    name = "member",
    description = {
      "Lists PD members, removes or labels one, or controls which one is the leader.",
      "",
      "Add a member with 'cairn pd --join'. It is a learner, and does not count toward the"
          + " quorum, until it has caught up.",
      ""
    },
    footer = {
      "",
      "To replace a machine, join a new PD, wait until it is a follower, then remove the old one:",
      "  cairn ctl member delete name pd2"
    },
    subcommands = {
      MemberCtl.Delete.class,
      MemberCtl.Label.class,
      MemberCtl.Leader.class,
      MemberCtl.Priority.class
    })
final class MemberCtl extends CtlSubcommand {
  @Override
  public Integer call() {
    var http = http();
    var response = http.get("/members");
    var healthy = new HashMap<String, Boolean>();
    for (var entry : http.get("/health")) {
      healthy.put(entry.path("member_id").asText(), entry.path("health").asBoolean());
    }
    var leader = response.path("leader").path("member_id").asText();
    var table =
        new TextTable(
            "NAME", "ID", "CLIENT URLS", "PEER URLS", "ROLE", "HEALTH", "PRIORITY", "LABELS");
    for (var member : response.path("members")) {
      var id = member.path("member_id").asText();
      boolean isHealthy = healthy.getOrDefault(id, false);
      addRow(table, member, id.equals(leader) ? "leader" : "follower", isHealthy ? "ok" : "silent");
    }
    for (var learner : response.path("learners")) {
      addRow(table, learner, "learner", "joining");
    }
    return show(response, table.dropLastColumnIfEmpty());
  }

  private static void addRow(TextTable table, JsonNode member, String role, String health) {
    table.row(
        member.path("name").asText(),
        member.path("member_id").asText(),
        urls(member.path("client_urls")),
        urls(member.path("peer_urls")),
        role,
        health,
        member.path("leader_priority").asText("0"),
        member
            .path("labels")
            .propertyStream()
            .map(label -> label.getKey() + "=" + label.getValue().asText())
            .collect(Collectors.joining(",")));
  }

  private static String urls(JsonNode list) {
    var urls = new ArrayList<String>();
    list.forEach(url -> urls.add(url.asText()));
    return String.join(",", urls);
  }

  static String urlEncode(String name) {
    return URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20");
  }

  private static int printResponse(Console console, CtlFlags flags, JsonNode response) {
    console.say(flags.json() ? PdHttpClient.pretty(response) : response.asText());
    return Exit.OK;
  }

  /// `cairn ctl member delete`.
  @Command(
      name = "delete",
      description = {
        "Removes a PD member permanently; its process then exits.",
        "",
        "The request is rejected if the remaining members would have no quorum. A leader"
            + " transfers its leadership first.",
        "The machine can join again as a new member, with an empty data directory.",
        ""
      },
      footer = {
        "",
        "Examples:",
        "  cairn ctl member delete name pd2",
        "  cairn ctl member delete id 1319539429105371180"
      })
  static final class Delete extends CtlSubcommand {
    @Parameters(
        index = "0",
        paramLabel = "name|id",
        description = "Whether MEMBER is a name or an ID.")
    private String kind = "";

    @Parameters(index = "1", paramLabel = "MEMBER", description = "Member name or ID.")
    private String member = "";

    @Override
    public Integer call() {
      if (!kind.equals("name") && !kind.equals("id")) {
        throw usageError(
            "select the member by name or id: delete name " + kind + ", or delete id " + member);
      }
      var path = "/members/" + kind + "/" + urlEncode(member);
      return printResponse(console(), flags(), http().send("DELETE", path, null));
    }
  }

  /// `cairn ctl member label`.
  @Command(
      name = "label",
      description = {
        "Replaces the labels of a PD member.",
        "",
        "The labels host and zone tell 'cairn status' which servers fail together. Without them, a member is on the host of its address, and in the zone of the stores there.",
        ""
      },
      footer = {"", "Example:", "  cairn ctl member label pd2 zone=b host=node7"})
  static final class Label extends PdChangeCommand {
    @Parameters(index = "0", paramLabel = "NAME", description = "Member name.")
    private String name = "";

    @Parameters(
        index = "1..*",
        paramLabel = "KEY=VALUE",
        description = "All labels of the member. Default: none.")
    private final Map<String, String> labels = new LinkedHashMap<>();

    @Override
    JsonNode send(PdHttpClient pd) {
      var body = NODES.objectNode();
      labels.forEach(body::put);
      return pd.send("POST", "/members/name/" + urlEncode(name) + "/labels", body);
    }
  }

  /// `cairn ctl member leader`.
  @Command(
      name = "leader",
      description = {
        "Shows the PD leader, or changes it and waits up to --timeout for the new one.",
        "",
        "'resign' lets PD choose the next leader; 'transfer' names it. A member with a higher"
            + " priority takes the leadership back after 30 seconds.",
        ""
      },
      footer = {
        "",
        "Examples:",
        "  cairn ctl member leader show",
        "  cairn ctl member leader resign",
        "  cairn ctl member leader transfer pd2"
      })
  static final class Leader extends CtlSubcommand {
    @Parameters(
        index = "0",
        arity = "0..1",
        paramLabel = "show|resign|transfer",
        description = "Action. Default: show.")
    private String action = "show";

    @Parameters(
        index = "1",
        arity = "0..1",
        paramLabel = "NAME",
        description = "For transfer: name of the new leader.")
    private @Nullable String transferee;

    @Override
    public Integer call() {
      var http = http();
      if (action.equals("show") && transferee == null) {
        var leader = http.get("/leader");
        say(flags().json() ? PdHttpClient.pretty(leader) : leader.path("name").asText());
        return Exit.OK;
      }
      if (action.equals("resign") && transferee == null) {
        var before = leaderName(http);
        return changeLeader(http, "/leader/resign", name -> !name.equals(before));
      }
      if (action.equals("transfer") && transferee != null) {
        return changeLeader(http, "/leader/transfer/" + urlEncode(transferee), transferee::equals);
      }
      throw usageError("expected one of: leader show, leader resign, leader transfer NAME");
    }

    private int changeLeader(PdHttpClient http, String path, Predicate<String> isWanted) {
      var response = http.send("POST", path, null);
      Confirmation.await(
          "the change of its leader",
          flags().cluster().timeout(),
          () -> {
            var name = leaderName(http);
            if (name.isEmpty() || !isWanted.test(name)) {
              return name.isEmpty() ? "PD has no leader" : "the leader is " + name;
            }
            note(name + " is the PD leader");
            return "";
          });
      return printResponse(console(), flags(), response);
    }

    private static String leaderName(PdHttpClient http) {
      return http.get("/leader").path("name").asText();
    }
  }

  /// `cairn ctl member leader_priority`.
  @Command(
      name = "leader_priority",
      description = {
        "Sets the leader priority of a PD member.",
        "",
        "The member with the highest priority becomes the leader once it has been up for 30"
            + " seconds. All members start with priority 0.",
        ""
      },
      footer = {"", "Example:", "  cairn ctl member leader_priority pd2 5"})
  static final class Priority extends CtlSubcommand {
    @Parameters(index = "0", paramLabel = "NAME", description = "Member name.")
    private String name = "";

    @Parameters(
        index = "1",
        paramLabel = "PRIORITY",
        description = "Leader priority, an integer; higher wins.")
    private int priority;

    @Override
    public Integer call() {
      var body = JsonNodeFactory.instance.objectNode().put("leader-priority", priority);
      var path = "/members/name/" + urlEncode(name);
      return printResponse(console(), flags(), http().send("POST", path, body));
    }
  }
}
