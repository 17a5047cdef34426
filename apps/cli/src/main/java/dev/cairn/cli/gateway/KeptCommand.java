package dev.cairn.cli.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.google.common.base.Utf8;
import dev.cairn.base.bytes.Printable;
import dev.cairn.cli.terminal.CliCommand;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.gateway.storage.DeviceStore;
import dev.cairn.gateway.storage.KeptMessage;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/// `cairn gateway kept`.
@SuppressWarnings("FieldCanBeFinal") // picocli sets them
@Command(
    name = "kept",
    description =
        "Lists the messages that could not be decoded in full, oldest first, with the reason.")
final class KeptCommand extends CliCommand {
  private static final int SHOWN_BYTES_MAX = 200;

  @ParentCommand private @Nullable GatewayCommand parent;
  @Mixin private KeptSelection selection = new KeptSelection();

  @Option(names = "--json", description = "Print JSON Lines, with whole payloads.")
  private boolean json;

  @Override
  public Integer call() {
    var cairn = Objects.requireNonNull(parent).config().cairn();
    try (var client = cairn.client().connect()) {
      selection.from(new DeviceStore(client.raw(), cairn.prefix())).forEach(this::print);
      return Exit.OK;
    }
  }

  private void print(KeptMessage kept) {
    if (json) {
      say(toJson(kept));
    } else if (kept.part() == 1) {
      say(toLine(kept));
    }
    console().checkOutput();
  }

  private static String toLine(KeptMessage kept) {
    var payload = kept.message().payload();
    return String.join(
        "\t",
        kept.message().arrival().toString(),
        Printable.of(kept.message().topic().getBytes(UTF_8)),
        kept.problem().reason().label(),
        Printable.of(kept.problem().detail().getBytes(UTF_8)),
        Printable.of(Arrays.copyOf(payload, Math.min(payload.length, SHOWN_BYTES_MAX)))
            + (payload.length > SHOWN_BYTES_MAX ? "..." : ""));
  }

  private static String toJson(KeptMessage kept) {
    var payload = kept.message().payload();
    var line =
        JsonNodeFactory.instance
            .objectNode()
            .put("arrival", kept.message().arrival().toString())
            .put("source", kept.source())
            .put("topic", kept.message().topic())
            .put("reason", kept.problem().reason().label())
            .put("detail", kept.problem().detail());
    if (kept.parts() > 1) {
      line.put("part", kept.part()).put("parts", kept.parts());
    }
    return (kept.parts() == 1 && Utf8.isWellFormed(payload)
            ? line.put("payload", new String(payload, UTF_8))
            : line.put("payload_base64", payload))
        .toString();
  }
}
