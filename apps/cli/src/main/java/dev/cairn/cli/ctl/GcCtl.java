package dev.cairn.cli.ctl;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import dev.cairn.base.bytes.Printable;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.net.pdapi.GcResponse;
import dev.cairn.tools.io.PdHttpClient;
import dev.cairn.tools.io.TextTable;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `cairn ctl gc`.
@SuppressWarnings("FieldCanBeFinal") // picocli sets them
@Command(
    name = "gc",
    description = {
      "Shows the owner, safe points and barriers of garbage collection (GC).",
      "",
      "PD runs GC according to gc-life-time until a client advances a safe point itself.",
      ""
    },
    footer = {
      "",
      "Examples:",
      "  cairn ctl gc",
      "  cairn ctl gc owner pd",
      "  cairn ctl gc owner pd --keyspace shop",
      "  cairn ctl gc remove-barrier cairn-export-1f0c"
    },
    subcommands = {GcCtl.Owner.class, GcCtl.RemoveBarrier.class})
final class GcCtl extends CtlSubcommand {
  private static final String PATH = "/pd/api/v1/gc";

  @Override
  public Integer call() {
    return show(PATH, GcResponse.class, GcCtl::lines);
  }

  private static List<String> lines(GcResponse state) {
    var table =
        new TextTable("SCOPE", "KEYSPACE", "OWNER", "TXN SAFE POINT", "GC SAFE POINT", "BARRIERS");
    for (var scope : state.scopes()) {
      var barriers = new StringJoiner(", ").setEmptyValue("-");
      scope.barriers().forEach(entry -> barriers.add(barrier(entry)));
      state.globalBarriers().forEach(entry -> barriers.add(barrier(entry) + " (global)"));
      table.row(
          scope.scope(),
          scope.keyspace().isEmpty() ? "-" : scope.keyspace(),
          scope.owner(),
          time(scope.txnSafePoint().longValue()),
          time(scope.gcSafePoint().longValue()),
          barriers);
    }
    return table.lines();
  }

  private static String barrier(GcResponse.Barrier barrier) {
    return printable(barrier.id()) + " at " + time(barrier.timestamp().longValue());
  }

  private static String printable(String id) {
    return Printable.of(id.getBytes(UTF_8));
  }

  private static String time(long timestamp) {
    var instant = Timestamps.toInstant(timestamp);
    return timestamp == 0 ? "0" : instant.truncatedTo(ChronoUnit.SECONDS).toString();
  }

  /// `cairn ctl gc owner`.
  @Command(
      name = "owner",
      description = {
        "Sets whether PD or a client runs GC.",
        "",
        "With pd, versions older than gc-life-time are deleted, starting immediately.",
        "With client, the safe points stay where they are until a client advances them.",
        ""
      })
  static final class Owner extends PdChangeCommand {
    @Parameters(paramLabel = "OWNER", description = "The new owner: pd or client.")
    private String owner = "";

    @Option(
        names = "--keyspace",
        paramLabel = "NAME",
        description = "A keyspace with keyspace-level GC. Default: the cluster scope.")
    private @Nullable String keyspace;

    @Option(
        names = "--life-time",
        paramLabel = "DURATION",
        description = "With pd: first set gc-life-time, for all scopes that PD owns.")
    private @Nullable String lifeTime;

    @Override
    JsonNode send(PdHttpClient pd) {
      if (lifeTime != null) {
        require(owner.equals("pd"), "--life-time applies only to the owner pd");
        var _ = pd.send("POST", "/config", NODES.objectNode().put("gc-life-time", lifeTime));
      }
      var body = NODES.objectNode().put("owner", owner);
      if (keyspace != null) {
        body.put("keyspace", keyspace);
      }
      return pd.send("POST", PATH + "/owner", body);
    }
  }

  /// `cairn ctl gc remove-barrier`.
  @Command(
      name = "remove-barrier",
      description = {
        "Removes a GC barrier or service safe point whose holder is gone.",
        "",
        "GC may then delete the versions that the holder needs to resume.",
        "A holder that is still running sets its barrier again, so stop it first.",
        "The barriers of a log backup and of pd-recover are refused.",
        ""
      })
  static final class RemoveBarrier extends PdChangeCommand {
    @Parameters(paramLabel = "ID", description = "The barrier, as cairn ctl gc shows it.")
    private String id = "";

    @Option(
        names = "--keyspace",
        paramLabel = "NAME",
        description = "The barrier's keyspace. Default: the cluster scope and global barriers.")
    private @Nullable String keyspace;

    @Override
    JsonNode send(PdHttpClient pd) {
      var stored = storedId(pd.get(PATH, GcResponse.class));
      var body = NODES.objectNode().put("id", stored);
      if (keyspace != null) {
        body.put("keyspace", keyspace);
      }
      var scope = pd.send("POST", PATH + "/remove-barrier", body, GcResponse.Removed.class).scope();
      if (ids(pd.get(PATH, GcResponse.class), scope::equals, keyspace == null).contains(stored)) {
        throw new CairnException(
            ErrorCode.REQUEST_FAILED,
            "the GC barrier %s was set again after its removal; stop its holder first"
                .formatted(printable(stored)));
      }
      return NODES.textNode("removed the GC barrier " + printable(stored));
    }

    /// The table shows ids with escapes, and either form is accepted.
    private String storedId(GcResponse state) {
      var ids = ids(state, _ -> true, /* withGlobal= */ true);
      return ids.contains(id)
          ? id
          : ids.stream().filter(other -> printable(other).equals(id)).findFirst().orElse(id);
    }

    private static List<String> ids(
        GcResponse state, Predicate<String> scopes, boolean withGlobal) {
      var scoped =
          state.scopes().stream()
              .filter(entry -> scopes.test(entry.scope()))
              .flatMap(entry -> entry.barriers().stream());
      return Stream.concat(scoped, withGlobal ? state.globalBarriers().stream() : Stream.empty())
          .map(GcResponse.Barrier::id)
          .toList();
    }
  }
}
