package dev.cairn.cli.ctl;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.rpc.placement.ClientBlocks;
import dev.cairn.rpc.placement.PdClient;
import java.util.regex.Pattern;
import kvproto.cairnpb.SyncBlocksRequest;
import kvproto.cairnpb.SyncBlocksResponse;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `cairn ctl block` and `cairn ctl unblock`.
abstract class BlockCtl extends CtlSubcommand {
  private static final Pattern NAME = Pattern.compile("\\P{Cc}{1,256}");

  @SuppressWarnings("FieldCanBeFinal") // picocli sets it
  @Parameters(paramLabel = "CLIENT", description = "As 'cairn ctl clients' shows it.")
  private String client = "";

  @Command(
      name = "block",
      description = {
        "Makes the stores refuse the reads, writes, watches, imports and backups of a client.",
        "",
        "The client can still commit and roll back what it has prewritten. Its other locks expire."
            + " The command exits with 0 once every store has confirmed the block.",
        ""
      },
      footer = {"", "Examples:", "  cairn ctl block reports", "  cairn ctl block grpc-go@10.0.1.7"})
  static final class Block extends BlockCtl {
    @Override
    public Integer call() {
      return set(true);
    }
  }

  @Command(name = "unblock", description = "Lets a blocked client read and write again.")
  static final class Unblock extends BlockCtl {
    @Override
    public Integer call() {
      return set(false);
    }
  }

  final int set(boolean isBlocked) {
    require(NAME.matcher(client).matches(), "a client's name has 1 to 256 printable characters");
    try (var cluster = flags().cluster().connect(1)) {
      var blocks = new ClientBlocks(cluster.pd());
      var before = PdClient.await(blocks.list());
      if (isBlocked && !before.contains(client) && before.size() >= ClientBlocks.NAMES_MAX) {
        throw new CairnException(
            ErrorCode.REQUEST_FAILED, before.size() + " clients are blocked, which is the limit");
      }
      blocks.set(client, isBlocked);
      var request = SyncBlocksRequest.newBuilder().setClient(client);
      var answers =
          BlockSync.confirm(cluster, request, isBlocked, SyncBlocksResponse::getIsBlocked);
      if (isBlocked && answers.stream().noneMatch(SyncBlocksResponse::getIsActive)) {
        note("warning: 'cairn ctl clients' shows no client of this name; check its spelling");
      }
      var state =
          isBlocked ? "is blocked" : before.contains(client) ? "is unblocked" : "was not blocked";
      var text = "the client '" + client + "' " + state;
      say(flags().json() ? PdChangeCommand.NODES.textNode(text).toString() : text);
      return Exit.OK;
    }
  }
}
