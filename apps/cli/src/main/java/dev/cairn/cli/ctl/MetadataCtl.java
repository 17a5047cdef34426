package dev.cairn.cli.ctl;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cli.raw.ClusterFlags;
import dev.cairn.cli.terminal.CliCommand;
import dev.cairn.cli.terminal.CommandGroup;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.cli.transfer.ExportFile;
import dev.cairn.net.http.JsonHttpClient;
import dev.cairn.net.pdapi.EncryptionResponse;
import dev.cairn.net.recovery.RecoveryApi;
import dev.cairn.net.recovery.RecoveryClient;
import dev.cairn.pd.metadata.recovery.MetadataFile;
import dev.cairn.tools.io.PdHttpClient;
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

    @Mixin private final MetadataKeyFlag key = new MetadataKeyFlag();

    @Option(
        names = "--allow-plaintext",
        description = "Write the file without a key although PD encrypts its data.")
    private boolean allowsPlaintext;

    @Override
    public Integer call() throws IOException {
      if (!key.isGiven() && !allowsPlaintext && isEncrypted()) {
        throw new CairnException(
            ErrorCode.REQUEST_FAILED,
            "PD's data is encrypted, but the file would not be; add --key-file, or --allow-plaintext");
      }
      RecoveryApi.SavedMetadata reply;
      try (var pd = new RecoveryClient(cluster.pd(), cluster.tls(), cluster.timeout())) {
        reply = pd.send("GET", RecoveryApi.METADATA, null, RecoveryApi.SavedMetadata.class);
      }
      byte[] bytes = Base64.getDecoder().decode(reply.file());
      long id = MetadataFile.decode(bytes, "PD's response").cluster();
      byte[] content = key.encrypt(bytes);
      ExportFile.write(file, overwrite, out -> out.write(content));
      note(
          "Saved the metadata of cluster %d to %s (%d bytes).".formatted(id, file, content.length));
      return Exit.OK;
    }

    private boolean isEncrypted() {
      try (var http = new JsonHttpClient(cluster.timeout(), cluster.tls())) {
        var summary =
            new PdHttpClient(cluster.pd(), http)
                .get(EncryptionResponse.SUMMARY_ROUTE, EncryptionResponse.class);
        return !summary.masterKey().isEmpty();
      }
    }
  }
}
