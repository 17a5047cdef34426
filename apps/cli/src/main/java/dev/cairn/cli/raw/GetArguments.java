package dev.cairn.cli.raw;

import dev.cairn.cli.terminal.Console;
import dev.cairn.cli.terminal.Exit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The arguments and the output of `raw get` and `txn get`.
public final class GetArguments {
  @SuppressWarnings("FieldCanBeFinal") // picocli sets it
  @Parameters(paramLabel = "KEY", description = "Key to read.")
  private String key = "";

  @Option(
      names = "--plain",
      description = "Write the bytes of the value unchanged, without escapes or a newline.")
  private boolean plain;

  /// For picocli.
  public GetArguments() {}

  /// The key to read.
  public byte[] key(KeyText text) {
    return text.bytes(key, "KEY");
  }

  /// Prints the value, which is null if the key does not exist, and returns the exit code.
  public int print(byte @Nullable [] value, KeyText text, Console console) {
    if (value == null) {
      console.note("cairn: key not found: \"" + key + "\"");
      return Exit.FAILED;
    }
    if (plain) {
      console.write(value);
    } else {
      text.say("", value, console);
    }
    return Exit.OK;
  }
}
