package dev.cairn.cli.gateway;

import dev.cairn.base.env.SystemEnv;
import dev.cairn.cli.terminal.CliCommand;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.gateway.mapping.Decoded;
import dev.cairn.gateway.mapping.Problem;
import dev.cairn.gateway.source.MqttSource;
import dev.cairn.gateway.source.OpcuaValues;
import dev.cairn.gateway.storage.DeviceStore;
import dev.cairn.gateway.storage.GatewayClock;
import dev.cairn.gateway.storage.KeptMessage;
import dev.cairn.gateway.storage.Replay;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.ParentCommand;

/// `cairn gateway replay`.
@SuppressWarnings("FieldCanBeFinal") // picocli sets them
@Command(
    name = "replay",
    description =
        "Decodes the kept messages with the current mapping, and moves them into the history. Exits with 1 if some still cannot be decoded.")
final class ReplayCommand extends CliCommand {
  @ParentCommand private @Nullable GatewayCommand parent;
  @Mixin private KeptSelection selection = new KeptSelection();

  @Override
  public Integer call() {
    var gateway = Objects.requireNonNull(parent);
    var config = gateway.config();
    var mapping = gateway.mapping(config);
    var opcua = new OpcuaValues(config.opcua(), mapping.nodes());
    Function<KeptMessage, Decoded> decoder =
        kept ->
            kept.source().equals(MqttSource.NAME)
                ? mapping.map(
                    kept.message(), config.mqtt().maxPayload().bytes(), kept.problem().names())
                : opcua.decode(kept.message());
    try (var client = config.cairn().client().connect()) {
      var clock = new GatewayClock(SystemEnv.create().clock());
      clock.synchronize(client::clusterTime);
      var store = new DeviceStore(client.raw(), config.cairn().prefix());
      var oldest = clock.earliest().minus(config.retention());
      return report(new Replay(store, decoder, oldest).run(selection.from(store)));
    }
  }

  private int report(Replay.Result result) {
    say("stored: " + result.stored());
    result.left().forEach((reason, count) -> say("still kept as " + reason.label() + ": " + count));
    if (result.left().keySet().stream().allMatch(Problem.Reason::isHarmless)) {
      return Exit.OK;
    }
    note("cairn: some messages are not wholly in the history; 'cairn gateway kept' says why");
    return Exit.FAILED;
  }
}
