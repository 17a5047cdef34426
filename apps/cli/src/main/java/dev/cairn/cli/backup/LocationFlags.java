package dev.cairn.cli.backup;

import dev.cairn.backup.storage.StorageConfig;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The options of a command that needs one storage location.
final class LocationFlags {
  @Mixin private final StorageFlags storage = new StorageFlags();

  @SuppressWarnings("FieldCanBeFinal") // picocli sets it
  @Option(
      names = "--storage",
      paramLabel = "URL",
      required = true,
      description = StorageFlags.URL_HELP)
  private String url = "";

  StorageConfig config() {
    return storage.config(url);
  }
}
