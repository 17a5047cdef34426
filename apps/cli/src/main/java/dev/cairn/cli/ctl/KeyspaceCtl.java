package dev.cairn.cli.ctl;

import static dev.cairn.net.pdapi.KeyspaceResponse.ROUTE;

import com.fasterxml.jackson.databind.JsonNode;
import dev.cairn.net.pdapi.KeyspaceResponse;
import dev.cairn.rpc.placement.PdClient;
import dev.cairn.tools.io.PdHttpClient;
import dev.cairn.tools.io.TextTable;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import kvproto.cairnpb.SyncBlocksRequest;
import kvproto.cairnpb.SyncBlocksResponse;
import kvproto.keyspacepb.KeyspaceState;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `cairn ctl keyspace`.
@SuppressWarnings("FieldCanBeFinal") // picocli sets them
@Command(
    name = "keyspace",
    description = {
      "Lists keyspaces, creates one, or changes the state of one.",
      "",
      "A keyspace isolates one tenant: an API V2 client names its keyspace and cannot reach the"
          + " keys of another. Clients that name none use DEFAULT.",
      ""
    },
    footer = {
      "",
      "Examples:",
      "  cairn ctl keyspace",
      "  cairn ctl keyspace create shop",
      "  cairn ctl keyspace set shop disabled"
    },
    subcommands = {KeyspaceCtl.Create.class, KeyspaceCtl.Set.class})
final class KeyspaceCtl extends CtlSubcommand {
  @Override
  public Integer call() {
    return show(ROUTE, KeyspaceResponse.Page.class, KeyspaceCtl::lines);
  }

  private static List<String> lines(KeyspaceResponse.Page page) {
    var table = new TextTable("ID", "NAME", "STATE", "SINCE");
    for (var entry : page.keyspaces()) {
      table.row(
          entry.id(), entry.name(), state(entry), Instant.ofEpochSecond(entry.stateChangedAt()));
    }
    return table.lines();
  }

  /// `cairn ctl keyspace create`.
  @Command(name = "create", description = "Creates a keyspace.")
  static final class Create extends PdChangeCommand {
    @Parameters(
        paramLabel = "NAME",
        description = "Keyspace name: 1 to 20 letters, digits, - and _.")
    private String name = "";

    @Option(
        names = "--id",
        paramLabel = "ID",
        description =
            "The id that the keyspace has in another cluster or in a backup. It gets any keys and roles that have this id. Default: the next id.")
    private @Nullable Integer id;

    @Override
    JsonNode send(PdHttpClient pd) {
      if (id != null) {
        return describe(pd.createKeyspace(id, name, Map.of()));
      }
      var body = NODES.objectNode().put("name", name);
      return describe(pd.send("POST", ROUTE, body, KeyspaceResponse.class));
    }
  }

  /// `cairn ctl keyspace set`.
  @Command(
      name = "set",
      description = {
        "Changes the state of a keyspace.",
        "",
        "A keyspace switches between enabled and disabled. A disabled one can become archived, and"
            + " an archived one tombstone, which is final. Stores refuse the clients of a keyspace"
            + " that is not enabled. The command exits with 0 once every store has confirmed the"
            + " state."
      })
  static final class Set extends PdChangeCommand {
    @Parameters(index = "0", paramLabel = "NAME", description = "Keyspace name.")
    private String name = "";

    @Parameters(
        index = "1",
        paramLabel = "STATE",
        description = "New state: enabled, disabled, archived or tombstone.")
    private String state = "";

    @Override
    JsonNode send(PdHttpClient pd) {
      var body = NODES.objectNode().put("state", state);
      var path = ROUTE + "/" + MemberCtl.urlEncode(name) + "/state";
      var keyspace = pd.send("PUT", path, body, KeyspaceResponse.class);
      try (var cluster = flags().cluster().connect(1)) {
        if (PdClient.await(cluster.pd().isBootstrapped())) {
          var _ =
              BlockSync.confirm(
                  cluster,
                  SyncBlocksRequest.newBuilder().setKeyspaceId(keyspace.id()),
                  !keyspace.state().equals(KeyspaceState.ENABLED.name()),
                  SyncBlocksResponse::getIsKeyspaceRefused);
        }
      }
      return describe(keyspace);
    }
  }

  private static JsonNode describe(KeyspaceResponse keyspace) {
    return PdChangeCommand.NODES.textNode(
        "keyspace %s, id %s, is %s".formatted(keyspace.name(), keyspace.id(), state(keyspace)));
  }

  private static String state(KeyspaceResponse keyspace) {
    return keyspace.state().toLowerCase(Locale.ROOT);
  }
}
