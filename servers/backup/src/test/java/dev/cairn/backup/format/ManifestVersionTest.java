package dev.cairn.backup.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.backup.full.ProgressFile;
import dev.cairn.backup.history.HistoryFile;
import dev.cairn.backup.schedule.ScheduleCatalog;
import dev.cairn.backup.storage.MemoryStorage;
import dev.cairn.backup.storage.NewerFormatException;
import java.lang.reflect.RecordComponent;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ManifestVersionTest {
  private final MemoryStorage storage = new MemoryStorage();

  record Versioned(int version, long anything) {}

  record Extended(long anything) {}

  record Empty() {}

  @Test
  void aLaterVersionIsRefusedAndIsNotTakenForDamage() {
    JsonFile.write(storage, "file", new Versioned(2, 0));

    assertThatThrownBy(() -> JsonFile.readIfIntact(storage, "file", LogHeader.class, _ -> {}))
        .isInstanceOf(NewerFormatException.class)
        .hasMessageEndingWith(
            "has backup format version 2, but this release reads version 1; use a newer release of"
                + " Cairn");
  }

  @Test
  void anUnknownFieldPreventsADeletionAndDamageDoesNot() {
    JsonFile.write(storage, "extended", new Extended(1));
    storage.write("damaged", new byte[1]);

    assertThatThrownBy(() -> JsonFile.requireKnownFormat(storage, "extended", Empty.class))
        .isInstanceOf(NewerFormatException.class)
        .hasMessageContaining("unknown field anything");
    JsonFile.requireKnownFormat(storage, "damaged", Empty.class);
    JsonFile.requireKnownFormat(storage, "missing", Empty.class);
  }

  /// The previous release refuses any other field. One that is added needs a new version, which is
  /// written only once the format gate allows it.
  @Test
  void version1HasTheFieldsThatThePreviousReleaseReads() {
    var types =
        Stream.of(
            FullManifest.class,
            FullManifest.Segment.class,
            FlushManifest.class,
            LogHeader.class,
            LogInventory.class,
            ProgressFile.class,
            HistoryFile.class,
            DefinitionsFile.class,
            ScheduleCatalog.FullEntry.class,
            ScheduleCatalog.LogEntry.class);

    assertThat(types.map(ManifestVersionTest::fields))
        .containsExactly(
            "clusterId rawFormat backupTs finishedTs keyspaces segments parts",
            "range position rawPairs files damagedKeys",
            "taskStartTs store flushTs maxTs files images checkpoints previous scannedFromTs",
            "clusterId rawFormat task startTs truncatedTs",
            "taskStartTs store sinceTs flushTs maxTs definitions destroyed",
            "clusterId run backupTs rawFormat segments",
            "history claims",
            "sinceTs ts keyspaces items",
            "name state backupTs earliestPoint storedBytes hasManifestParts",
            "name startTs location");
  }

  private static String fields(Class<?> type) {
    return Stream.of(type.getRecordComponents())
        .map(RecordComponent::getName)
        .collect(Collectors.joining(" "));
  }
}
