package dev.cairn.cli.ctl;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cli.terminal.Console;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.tools.io.PdHttp;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/// `cairn ctl --host STORE transfer-region-leader`.
@Command(
    name = "transfer-region-leader",
    mixinStandardHelpOptions = true,
    description = {
      "Lets another store lead a Region.",
      "",
      "PD sees to it, so --pd must be right. With --host before the command it happens only if"
          + " that",
      "store leads the Region now.",
      ""
    },
    footer = {"", "Example:", "  cairn ctl --host 10.0.1.11:20160 transfer-region-leader 4 2"})
final class TransferCtl implements Callable<Integer> {
  private final Console console;

  @SuppressWarnings("FieldCanBeFinal") // picocli sets it
  @ParentCommand
  private CtlCommand ctl = new CtlCommand();

  @Mixin private final CtlFlags flags = new CtlFlags();

  @Parameters(index = "0", paramLabel = "REGION", description = "The Region's id.")
  private long region;

  @Parameters(index = "1", paramLabel = "TARGET", description = "The id of the store to lead it.")
  private long target;

  TransferCtl(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() {
    var http = flags.http();
    if (!ctl.host().isEmpty()) {
      mustLead(http);
    }
    var wish = JsonNodeFactory.instance.objectNode().put("name", "transfer-leader");
    wish.put("region_id", region).put("to_store_id", target);
    console.say(http.send("POST", "/operators", wish).asText());
    return Exit.OK;
  }

  private void mustLead(PdHttp http) {
    var leader = http.get("/region/id/" + region).path("leader").path("store_id").asLong();
    if (leader == 0) {
      throw refused("PD knows no leader of Region " + region);
    }
    JsonNode store = http.get("/store/" + leader).path("store");
    var address = store.path("address").asText();
    if (!address.equals(ctl.host())) {
      throw refused(
          "Region %d is led by store %d at %s, not by the one at %s"
              .formatted(region, leader, address, ctl.host()));
    }
  }

  private static CairnException refused(String why) {
    return new CairnException(ErrorCode.REQUEST_FAILED, why);
  }
}
