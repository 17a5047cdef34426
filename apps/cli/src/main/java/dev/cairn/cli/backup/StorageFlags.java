package dev.cairn.cli.backup;

import dev.cairn.backup.storage.StorageConfig;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that apply to every storage URL of a command.
final class StorageFlags {
  /// The help text of an option that takes a storage URL.
  static final String URL_HELP =
      "A directory (PATH or local://PATH) that every store can reach, or s3://BUCKET/PREFIX[?endpoint=URL&region=NAME].";

  @Option(
      names = "--key-file",
      paramLabel = "FILE",
      description =
          "File with an AES key of 64 hexadecimal digits that encrypts the backup. Stores that write a backup need it at the same path.")
  private @Nullable Path keyFile;

  /// Makes relative paths absolute, since stores have other working directories.
  StorageConfig config(String url) {
    return new StorageConfig(url, keyFile == null ? "" : keyFile.toString()).toAbsolute();
  }
}
