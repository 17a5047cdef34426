package dev.cairn.cli.transfer;

import dev.cairn.cli.raw.DataFlags;
import dev.cairn.cli.terminal.Console;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.tools.transfer.Importer;
import dev.cairn.tools.transfer.TransferProgress;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `cairn import`.
@Command(
    name = "import",
    mixinStandardHelpOptions = true,
    description = {
      "Writes the keys of an export into a Cairn or TiKV cluster.",
      "",
      "Existing keys are overwritten, and other keys stay. An import is not atomic; after a"
          + " failure, run it again. Input that 'cairn export' did not write needs --raw or --txn,"
          + " and lines like {\"key\":\"k\",\"value\":\"v\"}.",
      ""
    },
    footer = {
      "",
      "Examples:",
      "  cairn import data.jsonl",
      "  gzip -dc users.jsonl.gz | cairn import --keyspace shop"
    })
public final class ImportCommand implements Callable<Integer> {
  private final Console console;

  @SuppressWarnings("FieldCanBeFinal") // picocli sets it
  @Spec
  private CommandSpec spec = CommandSpec.create();

  @Mixin private final DataFlags data = new DataFlags();
  @Mixin private final ModeFlags modes = new ModeFlags();

  @SuppressWarnings("FieldCanBeFinal") // picocli sets it
  @Parameters(
      arity = "0..1",
      paramLabel = "FILE",
      description = "File to read. Default: -, standard input.")
  private String file = "-";

  @Option(names = "--quiet", description = "Do not print progress.")
  private boolean quiet;

  ImportCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() {
    var mode = modes.mode(spec);
    var progress = new TransferProgress("imported", quiet ? _ -> {} : console::note);
    try (var in = file.equals("-") ? console.in() : new FileInputStream(file);
        var client = data.connect()) {
      new Importer(client, mode, progress).run(in);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + file, e);
    }
    progress.finish();
    return Exit.OK;
  }
}
