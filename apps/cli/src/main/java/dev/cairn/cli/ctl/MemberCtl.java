package dev.cairn.cli.ctl;

import com.fasterxml.jackson.databind.JsonNode;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.net.pdapi.MembersResponse;
import dev.cairn.net.pdapi.MembersResponse.Health;
import dev.cairn.net.pdapi.MembersResponse.Member;
import dev.cairn.tools.io.PdHttpClient;
import dev.cairn.tools.io.TextTable;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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
    return show("/members", MembersResponse.class, this::lines);
  }

  private List<String> lines(MembersResponse response) {
    var healthy =
        Stream.of(http().get("/health", Health[].class))
            .filter(Health::health)
            .map(Health::memberId)
            .toList();
    var table =
        new TextTable(
            "NAME", "ID", "CLIENT URLS", "PEER URLS", "ROLE", "HEALTH", "PRIORITY", "LABELS");
    for (var member : response.members()) {
      var role = member.memberId().equals(response.leader().memberId()) ? "leader" : "follower";
      addRow(table, member, role, healthy.contains(member.memberId()) ? "ok" : "silent");
    }
    for (var learner : response.learners()) {
      addRow(table, learner, "learner", "joining");
    }
    return table.dropLastColumnIfEmpty().lines();
  }

  private static void addRow(TextTable table, Member member, String role, String health) {
    var labels = member.labels() == null ? Map.<String, String>of() : member.labels();
    table.row(
        member.name(),
        member.memberId(),
        String.join(",", member.clientUrls()),
        String.join(",", member.peerUrls()),
        role,
        health,
        member.leaderPriority(),
        labels.entrySet().stream()
            .map(label -> label.getKey() + "=" + label.getValue())
            .collect(Collectors.joining(",")));
  }

  static String urlEncode(String name) {
    return URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20");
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
  static final class Delete extends PdChangeCommand {
    @Parameters(
        index = "0",
        paramLabel = "name|id",
        description = "Whether MEMBER is a name or an ID.")
    private String kind = "";

    @Parameters(index = "1", paramLabel = "MEMBER", description = "Member name or ID.")
    private String member = "";

    @Override
    JsonNode send(PdHttpClient pd) {
      if (!kind.equals("name") && !kind.equals("id")) {
        throw usageError(
            "select the member by name or id: delete name " + kind + ", or delete id " + member);
      }
      return pd.send("DELETE", "/members/" + kind + "/" + urlEncode(member), null);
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
    private Map<String, String> labels = new LinkedHashMap<>();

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
        return show("/leader", Member.class, leader -> List.of(leader.name()));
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
      say(flags().json() ? PdHttpClient.pretty(response) : response.asText());
      return Exit.OK;
    }

    private static String leaderName(PdHttpClient http) {
      return http.get("/leader", Member.class).name();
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
  static final class Priority extends PdChangeCommand {
    @Parameters(index = "0", paramLabel = "NAME", description = "Member name.")
    private String name = "";

    @Parameters(
        index = "1",
        paramLabel = "PRIORITY",
        description = "Leader priority, an integer; higher wins.")
    private int priority;

    @Override
    JsonNode send(PdHttpClient pd) {
      var body = NODES.objectNode().put("leader-priority", priority);
      return pd.send("POST", "/members/name/" + urlEncode(name), body);
    }
  }
}
