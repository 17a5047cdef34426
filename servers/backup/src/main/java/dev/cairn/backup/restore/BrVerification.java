package dev.cairn.backup.restore;

import dev.cairn.backup.br.BrFiles;
import dev.cairn.backup.storage.StorageException;
import dev.cairn.backup.storage.StorageUnavailableException;
import dev.cairn.backup.storage.UnusableDataException;
import dev.cairn.engine.replicated.RawFormat;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.ToLongFunction;
import kvproto.backup.File;
import org.jspecify.annotations.Nullable;

/// The result of checking a backup of BR against its manifest, without a cluster.
///
/// @param rawFormat null if the pairs were not read
/// @param problems the first hundred; none if the backup is intact
public record BrVerification(@Nullable RawFormat rawFormat, List<String> problems) {
  private static final int PROBLEMS_MAX = 100;

  /// Reads every file, with the checks of a restore. Of a backup that only BR restores, it checks
  /// the size and SHA-256 of each data file. The parameters are those of [BrSource#open].
  ///
  /// @param onBytes gets the data bytes of what has been checked
  public static BrVerification verify(
      BrMeta meta, BrFiles files, Path scratch, @Nullable RawFormat format, LongConsumer onBytes) {
    if (meta.kind() != BrMeta.Kind.LOG && BrSource.obstacle(meta) != null) {
      var fetcher = new BrDataFile.Fetcher(files, scratch);
      return new BrVerification(
          null,
          problems(meta.files(), file -> fetcher.open(file).close(), File::getTotalBytes, onBytes));
    }
    BrSource source;
    try {
      source = BrSource.open(meta, files, scratch, format);
    } catch (UnusableDataException e) {
      return new BrVerification(null, List.of(String.valueOf(e.getMessage())));
    }
    return new BrVerification(
        source.rawFormat(),
        problems(
            source.parts(),
            part -> source.read(part, _ -> {}),
            BackupSource.Part::dataBytes,
            onBytes));
  }

  private static <T> List<String> problems(
      List<T> items, Consumer<T> check, ToLongFunction<T> size, LongConsumer onBytes) {
    var problems = new ArrayList<String>();
    for (int i = 0; i < items.size() && problems.size() < PROBLEMS_MAX; i++) {
      try {
        check.accept(items.get(i));
      } catch (StorageUnavailableException e) {
        throw e;
      } catch (StorageException e) {
        problems.add(String.valueOf(e.getMessage()));
      }
      onBytes.accept(size.applyAsLong(items.get(i)));
    }
    return problems;
  }
}
