package dev.cairn.backup.schedule;

import dev.cairn.backup.format.DefinitionsFile;
import dev.cairn.backup.format.FlushManifest;
import dev.cairn.backup.format.FullManifest;
import dev.cairn.backup.format.JsonFile;
import dev.cairn.backup.format.LogHeader;
import dev.cairn.backup.full.ProgressFile;
import dev.cairn.backup.history.HistoryFile;
import dev.cairn.backup.storage.ExternalStorage;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// The checks before a deletion. Each throws [dev.cairn.backup.storage.NewerFormatException] if a
/// newer release has written one of the manifests.
public final class KnownFormat {
  private KnownFormat() {}

  public static void requireOfFullBackup(ExternalStorage full) {
    JsonFile.requireKnownFormat(full, FullManifest.NAME, FullManifest.class);
    JsonFile.requireKnownFormat(full, ProgressFile.NAME, ProgressFile.class);
    JsonFile.requireKnownFormat(full, DefinitionsFile.NAME, DefinitionsFile.class);
    JsonFile.requireKnownFormat(full, HistoryFile.OF_FULL, HistoryFile.class);
  }

  /// `forEach` may read the files on several threads.
  public static void requireOfLog(
      ExternalStorage log, BiConsumer<List<String>, Consumer<String>> forEach) {
    JsonFile.requireKnownFormat(log, LogHeader.NAME, LogHeader.class);
    forEach.accept(
        log.list(FlushManifest.DIRECTORY),
        name -> JsonFile.requireKnownFormat(log, name, FlushManifest.class));
  }
}
