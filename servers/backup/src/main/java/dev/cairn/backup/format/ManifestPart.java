package dev.cairn.backup.format;

import dev.cairn.backup.format.FullManifest.Segment;
import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.backup.storage.UnusableDataException;
import dev.cairn.base.bytes.Key;
import dev.cairn.engine.replicated.RawFormat;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// Some segments of a large full backup, in the order in which the stores finished them.
///
/// ```
/// manifest/RUN-NUMBER     a ManifestPart, as a JsonFile
/// ```
///
/// `RUN` identifies the command that wrote it, so a part is never replaced. It names its backup
/// because nothing refers to it until the [FullManifest] is written.
public record ManifestPart(
    long clusterId, long backupTs, RawFormat rawFormat, List<Segment> segments) {
  /// The directory of the parts.
  public static final String DIRECTORY = "manifest/";

  private static final Pattern NAME = Pattern.compile(DIRECTORY + "\\d+-\\d+");

  /// A part as the manifest lists it.
  ///
  /// @param checksum the CRC-32C in its envelope
  /// @param omitted the indexes of the segments that a resumed backup did not keep
  /// @param totals of the other segments
  /// @param damagedKeys the first [DamagedKeys#NAMED_MAX] of the other segments
  public record Ref(
      String name,
      int checksum,
      List<Integer> omitted,
      BackupTotals totals,
      List<Key> damagedKeys) {
    /// Reads the segments that count. Throws [UnusableDataException] if the part is missing,
    /// damaged or another one.
    public List<Segment> read(ExternalStorage storage) {
      var stored = Stored.read(storage, name);
      if (!equals(stored.ref(omitted))) {
        throw new UnusableDataException(
            where(storage, name)
                + " is not the part that "
                + FullManifest.NAME
                + " lists; it may be renamed or from another backup");
      }
      return stored.without(omitted);
    }
  }

  /// A part with the name and checksum of its file.
  public record Stored(String name, int checksum, ManifestPart part) {
    /// Throws [UnusableDataException] if the part is missing or damaged.
    public static Stored read(ExternalStorage storage, String name) {
      byte[] file = storage.read(name);
      if (file == null) {
        throw new UnusableDataException(where(storage, name) + " is missing");
      }
      var part = JsonFile.decode(file, where(storage, name), ManifestPart.class);
      return new Stored(name, Envelope.checksum(file), part);
    }

    public Ref ref(List<Integer> omitted) {
      var kept = without(omitted);
      var damagedKeys =
          kept.stream()
              .flatMap(segment -> segment.damagedKeys().stream())
              .distinct()
              .sorted()
              .limit(DamagedKeys.NAMED_MAX)
              .toList();
      return new Ref(name, checksum, List.copyOf(omitted), BackupTotals.of(kept), damagedKeys);
    }

    private List<Segment> without(List<Integer> omitted) {
      var skipped = Set.copyOf(omitted);
      return IntStream.range(0, part.segments.size())
          .filter(index -> !skipped.contains(index))
          .mapToObj(part.segments::get)
          .toList();
    }
  }

  /// Whether a backup command gives this name to a part.
  public static boolean isName(String name) {
    return NAME.matcher(name).matches();
  }

  public Ref write(ExternalStorage storage, long run, int number) {
    var name = DIRECTORY + Long.toUnsignedString(run) + "-" + number;
    byte[] file = JsonFile.encode(this);
    storage.write(name, file);
    return new Stored(name, Envelope.checksum(file), this).ref(List.of());
  }

  private static String where(ExternalStorage storage, String name) {
    return "manifest part " + name + " in " + storage.location();
  }
}
