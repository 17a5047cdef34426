package dev.cairn.cli.raw;

import static dev.cairn.base.error.InvalidInput.requireValid;

import dev.cairn.cli.terminal.Console;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// The arguments of `raw put` and `txn put`.
public final class PutArguments {
  private static final int STDIN_MIB_MAX = 32;

  @SuppressWarnings("FieldCanBeFinal") // picocli sets it
  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec = CommandSpec.create();

  @SuppressWarnings("FieldCanBeFinal") // picocli sets it
  @Parameters(index = "0", paramLabel = "KEY", description = "Key to write.")
  private String key = "";

  @Parameters(index = "1", arity = "0..1", paramLabel = "VALUE", description = "Value to write.")
  private @Nullable String value;

  @Option(
      names = "--stdin",
      description = "Use the bytes of standard input as the value, unchanged even with --hex.")
  private boolean stdin;

  /// For picocli.
  public PutArguments() {}

  /// The key to write.
  public byte[] key(KeyText text) {
    return text.bytes(key, "KEY");
  }

  /// The value to write.
  public byte[] value(KeyText text, Console console) {
    if (stdin == (value != null)) {
      throw new ParameterException(spec.commandLine(), "specify either VALUE or --stdin");
    }
    if (value != null) {
      return text.bytes(value, "VALUE");
    }
    try {
      var bytes = console.in().readNBytes((STDIN_MIB_MAX << 20) + 1);
      requireValid(
          bytes.length <= STDIN_MIB_MAX << 20,
          "the value on standard input is larger than " + STDIN_MIB_MAX + " MiB");
      return bytes;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read standard input", e);
    }
  }
}
