package dev.cairn.cli.transfer;

import dev.cairn.backup.cluster.ExpiryClock;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.cli.raw.DataFlags;
import dev.cairn.cli.raw.KeyText;
import dev.cairn.cli.raw.RangeFlags;
import dev.cairn.cli.raw.SnapshotFlag;
import dev.cairn.cli.terminal.CliCommand;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.client.CairnClient;
import dev.cairn.client.Range;
import dev.cairn.tools.replicate.ForcedCutOver;
import dev.cairn.tools.transfer.DataMode;
import dev.cairn.tools.transfer.ExpiringPairs;
import dev.cairn.tools.transfer.Exporter;
import dev.cairn.tools.transfer.ServiceSafePoint;
import dev.cairn.tools.transfer.TransferProgress;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `cairn export`.
@Command(
    name = "export",
    description = {
      "Writes the keys of a Cairn or TiKV cluster as JSON Lines.",
      "",
      "Transactional keys come from one snapshot. Raw keys have no snapshot: stop their writers"
          + " first.",
      "",
      DataFlags.SHARED_KEY_SPACE,
      ""
    },
    footer = {
      "",
      "Examples:",
      "  cairn export --txn data.jsonl",
      "  cairn export --raw --keyspace shop --prefix user/ | gzip > users.jsonl.gz",
      "  cairn export --txn --pd old:2379 | cairn import --pd new:2379"
    })
public final class ExportCommand extends CliCommand {
  @Mixin private final DataFlags data = new DataFlags();
  @Mixin private final ModeFlags modes = new ModeFlags();
  @Mixin private final RangeFlags ranges = new RangeFlags();
  @Mixin private final SnapshotFlag at = new SnapshotFlag();

  @SuppressWarnings("FieldCanBeFinal") // picocli sets it
  @Parameters(
      arity = "0..1",
      paramLabel = "FILE",
      description = "File to create. Default: -, standard output.")
  private String file = "-";

  @Option(names = "--overwrite", description = "Replace FILE once the export is complete.")
  private boolean overwrite;

  @Option(names = "--hex", description = "Read --from, --to and --prefix as hexadecimal.")
  private boolean hex;

  @Option(
      names = "--with-ttl",
      arity = "1",
      paramLabel = "true|false",
      description =
          "With --raw: whether to read each key's TTL. Default: if the stores have TTL enabled."
              + " A TiKV without storage.enable-ttl crashes when it is asked for a TTL.")
  private @Nullable Boolean withTtl;

  @Option(names = "--quiet", description = "Do not print progress.")
  private boolean quiet;

  @Override
  public Integer call() {
    var mode = mode();
    var range = ranges.range(new KeyText(hex));
    var progress = new TransferProgress("exported", quiet ? _ -> {} : this::note);
    boolean toFile = !file.equals("-");
    try (var client = data.builder().fenceToken(fenceToken(mode)).connect()) {
      ExportFile.Content content = out -> export(client, mode, range, out, progress);
      if (toFile) {
        ExportFile.write(Path.of(file), overwrite, content);
      } else {
        content.writeTo(console().bytes());
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write to " + (toFile ? file : "standard output"), e);
    }
    progress.finish();
    return Exit.OK;
  }

  /// Lets it save the raw keys that a forced cut-over has left out.
  private long fenceToken(DataMode mode) {
    if (mode != DataMode.RAW) {
      return 0;
    }
    try (var cluster = data.cluster().connect(1)) {
      return ForcedCutOver.exportToken(cluster);
    }
  }

  private DataMode mode() {
    var mode = modes.mode(spec());
    if (mode == null) {
      throw usageError("specify --raw or --txn");
    }
    if (mode == DataMode.RAW && at.isGiven()) {
      throw usageError("--at requires --txn");
    }
    require(mode != DataMode.TXN || withTtl == null, "--with-ttl requires --raw");
    return mode;
  }

  private void export(
      CairnClient client, DataMode mode, Range range, OutputStream out, TransferProgress progress)
      throws IOException {
    var exporter = new Exporter(client, out, progress);
    if (mode == DataMode.RAW) {
      boolean hasTtl =
          withTtl != null
              ? withTtl
              : data.keyspace(client) != null || ExpiringPairs.isV1WithTtl(client, range);
      try (var connection = data.cluster().connect(1)) {
        var clock =
            ExpiryClock.of(
                connection, SystemEnv.create().clock(), text -> note("warning: " + text));
        exporter.exportRaw(range, hasTtl, clock::latestSeconds);
      }
      return;
    }
    var snapshot = at.snapshot(client);
    try (var connection = data.cluster().connect(1);
        var _ =
            ServiceSafePoint.hold(
                connection,
                data.keyspace(client),
                ServiceSafePoint.Holder.ofOneRun("export"),
                snapshot.timestamp(),
                this::note)) {
      exporter.exportSnapshot(snapshot, range);
    }
  }
}
