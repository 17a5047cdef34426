package dev.cairn.cli.ctl;

import com.google.protobuf.ByteString;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.net.pdapi.KeyspaceResponse;
import dev.cairn.tools.fence.WriteFence;
import dev.cairn.tools.fence.WriteFenceException;
import dev.cairn.tools.fence.WriteFences;
import dev.cairn.tools.io.TextTable;
import java.time.Instant;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `cairn ctl fence`.
@SuppressWarnings("FieldCanBeFinal") // picocli sets them
@Command(
    name = "fence",
    description = {
      "Lists the write fences, or removes one.",
      "",
      "A write fence makes the stores refuse writes. 'cairn replicate' sets one on a standby, and"
          + " on the old primary of a cut-over, which then also refuses reads.",
      ""
    },
    subcommands = FenceCtl.Remove.class)
final class FenceCtl extends CtlSubcommand {
  @Override
  public Integer call() {
    try (var cluster = flags().cluster().connect(1)) {
      var fences = new WriteFences(cluster);
      var all = fences.list();
      var names = all.isEmpty() ? Map.<Integer, String>of() : keyspaceNames();
      var response = PdChangeCommand.NODES.arrayNode();
      var table = new TextTable("KEYSPACE", "REASON", "CHANGED");
      for (var fence : all) {
        boolean isWholeCluster = fence.keyspace() == WriteFence.WHOLE_CLUSTER;
        var name = names.getOrDefault(fence.keyspace(), Integer.toString(fence.keyspace()));
        var reason = fence.reason().name().toLowerCase(Locale.ROOT).replace('_', '-');
        var changed = Instant.ofEpochMilli(Timestamps.physicalMillis(fence.version()));
        table.row(isWholeCluster ? "(all)" : name, reason, changed);
        response
            .addObject()
            .put("keyspace", isWholeCluster ? null : name)
            .put("reason", reason)
            .put("changed", changed.toString());
      }
      if (!all.isEmpty()) {
        unconfirmed(fences, flags()).ifPresent(this::note);
      }
      return show(response, table);
    }
  }

  private Map<Integer, String> keyspaceNames() {
    var names = new HashMap<Integer, String>();
    http().keyspaces().forEach(keyspace -> names.put(keyspace.id(), keyspace.name()));
    return names;
  }

  /// A warning that names the servers which do not enforce the current fences.
  private static Optional<String> unconfirmed(WriteFences fences, CtlFlags flags) {
    try {
      fences.awaitEnforced(flags.cluster().timeout().dividedBy(5));
      return Optional.empty();
    } catch (WriteFenceException e) {
      return Optional.of("warning: " + e.getMessage());
    }
  }

  /// `cairn ctl fence remove`.
  @Command(
      name = "remove",
      description = {
        "Removes a write fence, so that all clients can write.",
        "",
        "This is a last resort: use 'cairn replicate --cut-over' to make a standby writable."
            + " A standby that takes writes differs from its primary, and an old primary takes"
            + " writes that the new one never gets. An unfinished cut-over cannot be resumed"
            + " afterwards.",
        ""
      })
  static final class Remove extends CtlSubcommand {
    @Option(
        names = "--keyspace",
        paramLabel = "NAME",
        description = "The fenced keyspace. Default: the fence of the whole cluster.")
    private String keyspace = "";

    @Override
    public Integer call() {
      try (var cluster = flags().cluster().connect(1)) {
        var path = KeyspaceResponse.ROUTE + "/" + MemberCtl.urlEncode(keyspace);
        int id =
            keyspace.isEmpty()
                ? WriteFence.WHOLE_CLUSTER
                : http().get(path, KeyspaceResponse.class).id();
        var fences = new WriteFences(cluster);
        var found = fences.find(id);
        // For an absent fence, PD checks the caller's role and that it is still absent.
        fences.remove(
            found.orElseGet(
                () -> WriteFence.of(id, WriteFence.Reason.STANDBY, 0, ByteString.EMPTY)));
        unconfirmed(fences, flags()).ifPresent(this::note);
        var subject = keyspace.isEmpty() ? "the whole cluster" : "keyspace " + keyspace;
        var result =
            found.isPresent()
                ? "removed the write fence of " + subject
                : "there is no write fence of " + subject;
        int left = fences.list().size();
        var text = left == 0 ? result : result + "; 'cairn ctl fence' lists " + left + " more";
        say(flags().json() ? PdChangeCommand.NODES.textNode(text).toString() : text);
        return Exit.OK;
      }
    }
  }
}
