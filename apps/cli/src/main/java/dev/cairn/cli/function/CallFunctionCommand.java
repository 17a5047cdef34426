package dev.cairn.cli.function;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cli.raw.DataFlags;
import dev.cairn.cli.raw.KeyText;
import dev.cairn.cli.terminal.CliCommand;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.client.Functions;
import dev.cairn.client.Range;
import dev.cairn.functions.builtin.BuiltIns;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `cairn function call`.
@SuppressWarnings("FieldCanBeFinal") // picocli sets them
@Command(
    name = "call",
    description = "Calls add, min, max, append or a deployed function, and prints its result.")
final class CallFunctionCommand extends CliCommand {
  @Mixin private final DataFlags flags = new DataFlags();

  @Parameters(index = "0", paramLabel = "NAME", description = "The function's name.")
  private String name = "";

  @Parameters(index = "1", paramLabel = "KEY", description = "The raw key that it works on.")
  private String key = "";

  @Parameters(
      index = "2",
      arity = "0..1",
      paramLabel = "ARGUMENT",
      description = "Its argument. Default: empty.")
  private String argument = "";

  @Option(
      names = "--prefix",
      description = "Give a deployed function all keys that begin with KEY.")
  private boolean prefix;

  @Option(
      names = "--request-id",
      paramLabel = "ID",
      description = "Makes it safe to repeat this command within ten minutes.")
  private @Nullable String requestId;

  @Option(names = "--hex", description = "Read and print bytes as hexadecimal.")
  private boolean hex;

  @Override
  public Integer call() {
    if (prefix && BuiltIns.BY_NAME.containsKey(name)) {
      throw new CairnException(ErrorCode.CONFIG_INVALID, "--prefix is only for deployed functions");
    }
    try (var client = flags.connect()) {
      say(
          run(
              requestId == null
                  ? client.functions()
                  : client.functions().withRequestId(requestId)));
    } catch (IllegalArgumentException e) {
      throw new CairnException(ErrorCode.CONFIG_INVALID, String.valueOf(e.getMessage()), e);
    }
    return Exit.OK;
  }

  private String run(Functions functions) {
    var text = new KeyText(hex);
    byte[] target = text.bytes(key, "KEY");
    return switch (name) {
      case "add" -> Long.toString(functions.add(target, number()));
      case "min" -> Long.toString(functions.min(target, number()));
      case "max" -> Long.toString(functions.max(target, number()));
      case "append" -> Long.toString(functions.append(target, text.bytes(argument, "ARGUMENT")));
      case "put_if", "scan" ->
          throw new IllegalArgumentException(name + " can only be called through a client library");
      default ->
          text.format(
              functions.call(
                  name,
                  List.of(prefix ? Range.prefix(target) : Range.key(target)),
                  text.bytes(argument, "ARGUMENT")));
    };
  }

  private long number() {
    try {
      return Long.parseLong(argument);
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException(name + " needs a 64-bit integer as its ARGUMENT", e);
    }
  }
}
