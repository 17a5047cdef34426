package dev.cairn.cli.ctl;

import dev.cairn.cli.raw.ClusterFlags;
import dev.cairn.cli.terminal.CliCommand;
import dev.cairn.cli.terminal.CommandGroup;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.cli.transfer.ExportFile;
import dev.cairn.net.recovery.RecoveryApi;
import dev.cairn.net.recovery.RecoveryClient;
import dev.cairn.pd.metadata.recovery.MetadataFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Base64;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `cairn ctl metadata`.
@Command(
    name = "metadata",
    description = {"Saves PD's metadata to a file, for `cairn pd-recover --from-file`.", ""},
    subcommands = MetadataCtl.Save.class)
final class MetadataCtl extends CommandGroup {
  MetadataCtl() {}

  /// `cairn ctl metadata save`.
  @SuppressWarnings("FieldCanBeFinal") // picocli sets them
  @Command(
      name = "save",
      description = {
        "Saves settings, rules, keyspaces, stores, GC state, the log backup task and etcd keys.",
        "",
        "The storage credentials of the log backup task are left out.",
        ""
      })
  static final class Save extends CliCommand {
    @Mixin private final ClusterFlags cluster = new ClusterFlags();

    @Parameters(paramLabel = "FILE", description = "The file to write.")
    private Path file = Path.of("");

    @Option(names = "--overwrite", description = "Replace the file if it exists.")
    private boolean overwrite;

    @Override
    public Integer call() throws IOException {
      RecoveryApi.SavedMetadata reply;
      try (var pd = new RecoveryClient(cluster.pd(), cluster.tls(), cluster.timeout())) {
        reply = pd.send("GET", RecoveryApi.METADATA, null, RecoveryApi.SavedMetadata.class);
      }
      byte[] bytes = Base64.getDecoder().decode(reply.file());
      long id = MetadataFile.decode(bytes, "PD's response").cluster();
      ExportFile.write(file, overwrite, out -> out.write(bytes));
      note("Saved the metadata of cluster %d to %s (%d bytes).".formatted(id, file, bytes.length));
      return Exit.OK;
    }
  }
}
