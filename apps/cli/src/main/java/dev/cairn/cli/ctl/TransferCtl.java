package dev.cairn.cli.ctl;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.rpc.channel.HostPort;
import dev.cairn.tools.io.PdHttpClient;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Collections;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/// `cairn ctl --host STORE transfer-region-leader`.
@Command(
    name = "transfer-region-leader",
    description = {
      "Transfers a Region's leader to another store, and waits up to --timeout until it leads.",
      "",
      "The transfer goes through PD, so --pd must be set correctly. With --host before the"
          + " command name, it happens only if that store is the current leader.",
      ""
    },
    footer = {"", "Example:", "  cairn ctl --host 10.0.1.11:20160 transfer-region-leader 4 2"})
final class TransferCtl extends CtlSubcommand {
  @SuppressWarnings("FieldCanBeFinal") // picocli sets it
  @ParentCommand
  private CtlCommand ctl = new CtlCommand();

  @Parameters(index = "0", paramLabel = "REGION", description = "Region ID.")
  private long region;

  @SuppressWarnings("FieldCanBeFinal") // picocli sets it
  @Parameters(
      index = "1",
      paramLabel = "TARGET",
      description = "Store ID or name of the new leader.")
  private String targetStore = "";

  @Override
  public Integer call() {
    var http = http();
    long target = storeNames().id(targetStore);
    if (!ctl.host().isEmpty()) {
      checkHostIsLeader(http);
    }
    var response = http.transferLeader(region, target);
    Confirmation.await(
        "the transfer",
        flags().cluster().timeout(),
        () -> {
          long leader = http.leaderStore(region);
          return leader == target
              ? ""
              : "the leader of Region %d is %s"
                  .formatted(region, leader == 0 ? "unknown" : storeNames().describe(leader));
        });
    say(response);
    note("%s leads Region %d".formatted(storeNames().describe(target), region));
    return Exit.OK;
  }

  private void checkHostIsLeader(PdHttpClient http) {
    long leader = http.leaderStore(region);
    if (leader == 0) {
      throw failure("PD has no known leader for Region " + region);
    }
    var address = http.store(leader).store().address();
    if (!isSameAddress(
        HostPort.parse(address, "a store's address"), HostPort.parse(ctl.host(), "--host"))) {
      throw failure(
          "the leader of Region %d is %s at %s, not the store at %s"
              .formatted(region, storeNames().describe(leader), address, ctl.host()));
    }
  }

  private static boolean isSameAddress(HostPort store, HostPort given) {
    if (store.port() != given.port()) {
      return false;
    }
    try {
      return store.host().equalsIgnoreCase(given.host())
          || !Collections.disjoint(
              List.of(InetAddress.getAllByName(store.host())),
              List.of(InetAddress.getAllByName(given.host())));
    } catch (UnknownHostException e) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED,
          "cannot tell whether %s is the leader's store at %s: %s"
              .formatted(given, store, e.getMessage()),
          e);
    }
  }

  private static CairnException failure(String reason) {
    return new CairnException(ErrorCode.REQUEST_FAILED, reason);
  }
}
