package dev.cairn.cli.ctl;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.net.placement.ClientBlocks;
import dev.cairn.net.placement.PdClient;
import java.util.regex.Pattern;
import kvproto.cairnpb.StoreClientsGrpc;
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
        "Makes the stores refuse the reads and writes of a client.",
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
        throw failure(before.size() + " clients are blocked, which is the limit");
      }
      blocks.set(client, isBlocked);
      var request =
          SyncBlocksRequest.newBuilder()
              .setClusterId(PdClient.await(cluster.pd().clusterId()))
              .setClient(client);
      confirm(
          StoreAnswers.of(cluster, StoreClientsGrpc.getSyncBlocksMethod(), request.build()),
          isBlocked);
      var state =
          isBlocked ? "is blocked" : before.contains(client) ? "is unblocked" : "was not blocked";
      var text = "the client '" + client + "' " + state;
      say(flags().json() ? PdChangeCommand.NODES.textNode(text).toString() : text);
      return Exit.OK;
    }
  }

  private void confirm(StoreAnswers<SyncBlocksResponse> stores, boolean isBlocked) {
    if (stores.answers().stream().anyMatch(answer -> answer.getIsBlocked() != isBlocked)) {
      throw failure("another command has just changed the block of this client");
    }
    if (!stores.failures().isEmpty()) {
      throw failure(
          "PD and %d stores have the change, but not all have confirmed it; a store that is down gets it when it returns: %s"
              .formatted(stores.answers().size(), stores.describeFailures()));
    }
    if (isBlocked && stores.answers().stream().noneMatch(SyncBlocksResponse::getIsActive)) {
      note("warning: 'cairn ctl clients' shows no client of this name; check its spelling");
    }
  }

  private static CairnException failure(String reason) {
    return new CairnException(ErrorCode.REQUEST_FAILED, reason);
  }
}
