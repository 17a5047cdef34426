package dev.cairn.backup.full;

import dev.cairn.backup.format.BackupTotals;
import dev.cairn.backup.format.FullManifest;
import dev.cairn.backup.format.FullManifest.Keyspace;
import dev.cairn.backup.format.FullManifest.Segment;
import dev.cairn.backup.format.ManifestPart;
import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.backup.storage.UnusableDataException;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.RawFormat;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The manifest of an unfinished full backup. It holds a segment only until there are enough for a
/// [ManifestPart].
///
/// Thread-safe, but only one thread may call [#writeFullParts].
public final class ManifestBuilder {
  private static final Logger log = LoggerFactory.getLogger(ManifestBuilder.class);

  /// About the JSON of a part, which then lists 30 GiB of data. A smaller manifest has no parts.
  private static final int PART_BYTES = 512 << 10;

  /// About the JSON of a file, or of a segment without its keys and files.
  private static final int ENTRY_BYTES = 128;

  private final long clusterId;
  private final long run;
  private final long backupTs;
  private final Coverage coverage = new Coverage();
  private final List<ManifestPart.Ref> parts = new ArrayList<>();
  private final List<Segment> pending = new ArrayList<>();
  private RawFormat format = RawFormat.V1;

  /// @param run see [ProgressFile]
  public ManifestBuilder(long clusterId, long run, long backupTs) {
    this.clusterId = clusterId;
    this.run = run;
    this.backupTs = backupTs;
  }

  /// Continues with the segments that earlier runs have saved and `isUsable` accepts. The others,
  /// and those of lost or damaged parts, leave gaps. Writes nothing.
  public static ManifestBuilder resume(
      ExternalStorage storage, ProgressFile earlier, long run, Predicate<Segment> isUsable) {
    var builder = new ManifestBuilder(earlier.clusterId(), run, earlier.backupTs());
    for (var name : storage.list(ManifestPart.DIRECTORY)) {
      try {
        if (ManifestPart.isName(name)) {
          builder.addPart(ManifestPart.Stored.read(storage, name), isUsable);
        }
      } catch (UnusableDataException e) {
        log.atWarn()
            .addKeyValue("reason", e.getMessage())
            .log("skipping a damaged manifest part; a resumed backup copies its ranges again");
      }
    }
    // After a crash between the writes of a part and of the progress file, both have some of these.
    earlier.segments().stream()
        .filter(isUsable)
        .forEach(segment -> builder.add(segment, earlier.rawFormat()));
    return builder;
  }

  private synchronized void addPart(ManifestPart.Stored stored, Predicate<Segment> isUsable) {
    var part = stored.part();
    if (part.clusterId() != clusterId || part.backupTs() != backupTs) {
      return;
    }
    var omitted = new ArrayList<Integer>();
    for (int index = 0; index < part.segments().size(); index++) {
      var segment = part.segments().get(index);
      if (!isUsable.test(segment) || !coverage.add(segment)) {
        omitted.add(index);
      }
    }
    if (omitted.size() < part.segments().size()) {
      parts.add(stored.ref(omitted));
      format = part.rawFormat();
    }
  }

  /// See [Coverage#add].
  public synchronized boolean add(Segment segment, RawFormat segmentFormat) {
    if (!coverage.add(segment)) {
      return false;
    }
    pending.add(segment);
    format = segmentFormat;
    return true;
  }

  public synchronized boolean isEmpty() {
    return parts.isEmpty() && pending.isEmpty();
  }

  public boolean covers(Key key) {
    return coverage.contains(key);
  }

  /// See [Coverage#gaps].
  public List<KeyRange> gaps() {
    return coverage.gaps();
  }

  /// Moves segments to the storage while they fill a part, and returns whether it has. Does not
  /// block [#add].
  ///
  /// @param check runs before the first write
  public boolean writeFullParts(ExternalStorage storage, Runnable check) {
    var part = nextPart();
    if (part == null) {
      return false;
    }
    check.run();
    for (; part != null; part = nextPart()) {
      var written = part.write(storage, run, parts.size());
      synchronized (this) {
        parts.add(written);
        pending.subList(0, part.segments().size()).clear();
      }
    }
    return true;
  }

  private synchronized @Nullable ManifestPart nextPart() {
    long bytes = 0;
    for (int index = 0; index < pending.size(); index++) {
      bytes += jsonBytes(pending.get(index));
      if (bytes >= PART_BYTES) {
        return new ManifestPart(
            clusterId, backupTs, format, List.copyOf(pending.subList(0, index + 1)));
      }
    }
    return null;
  }

  private static long jsonBytes(Segment segment) {
    long keyBytes =
        segment.damagedKeys().stream().mapToLong(Key::length).sum()
            + segment.range().start().length()
            + segment.range().end().length();
    return 2 * keyBytes + ENTRY_BYTES * (1L + segment.files().size());
  }

  /// What a resumed backup needs besides the parts.
  public synchronized ProgressFile progress() {
    return new ProgressFile(clusterId, run, backupTs, format, pendingInKeyOrder());
  }

  /// The size of the backup so far.
  BackupTotals totals() {
    return build(backupTs, List.of()).totals();
  }

  public synchronized FullManifest build(long finishedTs, List<Keyspace> keyspaces) {
    return new FullManifest(
        clusterId,
        format,
        backupTs,
        finishedTs,
        keyspaces,
        pendingInKeyOrder(),
        List.copyOf(parts));
  }

  private List<Segment> pendingInKeyOrder() {
    return pending.stream()
        .sorted(Comparator.comparing(segment -> segment.range().start()))
        .toList();
  }
}
