package dev.cairn.backup.restore;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cairn.backup.format.DestroyedRange;
import dev.cairn.backup.format.FlushManifest;
import dev.cairn.backup.format.JsonFile;
import dev.cairn.backup.format.LogBreak;
import dev.cairn.backup.format.LogDataFile;
import dev.cairn.backup.format.LogEvents;
import dev.cairn.backup.format.LogHeader;
import dev.cairn.backup.format.LogInventory;
import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.backup.storage.StorageException;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.Printable;
import dev.cairn.base.bytes.RangeMax;
import dev.cairn.base.tso.Timestamps;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The header, the flush manifests and the inventories of a log backup, as of one moment.
/// Immutable.
public final class LogBackupIndex {
  static final String DATA_DIRECTORY = "log/data/";

  private static final Pattern MANIFEST_NAME =
      Pattern.compile(FlushManifest.DIRECTORY + "([0-9a-f]{16})-([0-9]{1,18})");

  /// The name of a manifest or an inventory.
  private static final Pattern DATED_NAME = Pattern.compile(".*/([0-9a-f]{16})(-[0-9]+)?");

  /// A destroyed range is dated this much after its destruction at most, if its store has died.
  private static final long DESTRUCTION_DELAY_MAX = Timestamps.ofMillis(60_000);

  private final LogHeader header;
  private final List<FlushManifest> flushes;
  private final LogInventories inventories;
  private final List<Gap> gaps;
  private final List<String> damagedFiles;
  private final @Nullable LogBreak end;

  /// A flush manifest that is missing or damaged although the log was not truncated that far.
  ///
  /// @param firstTs its store may have lost all manifests from this flush ts on, since a lost one
  ///   cannot name the one before it
  /// @param maxTs at least every timestamp in them
  public record Gap(String name, long flushTs, long firstTs, long maxTs) {}

  private LogBackupIndex(
      LogHeader header,
      NavigableMap<String, FlushManifest> byName,
      LogInventories inventories,
      @Nullable LogBreak end,
      Set<String> damaged) {
    this.header = header;
    this.damagedFiles = damaged.stream().filter(this::isRetained).sorted().toList();
    this.end = end;
    this.flushes = List.copyOf(byName.values());
    this.inventories = inventories;
    var named = new TreeMap<String, Gap>();
    for (var flush : flushes) {
      if (isLost(flush.previous(), byName)) {
        long maxTs = Timestamps.max(flush.maxTs(), flush.flushTs());
        named.putIfAbsent(flush.previous(), gap(flush.previous(), flush.store(), maxTs, byName));
      }
    }
    inventories
        .all()
        .filter(one -> isLost(one.lastManifest(), byName))
        .forEach(one ->
            named.put(
                one.lastManifest(), gap(one.lastManifest(), one.store(), one.maxTs(), byName)));
    for (var name : damagedFiles) {
      var parts = MANIFEST_NAME.matcher(name);
      if (parts.matches()) {
        named.putIfAbsent(name, gap(name, Long.parseLong(parts.group(2)), flushTs(name), byName));
      }
    }
    this.gaps = List.copyOf(named.values());
  }

  private boolean isRetained(String name) {
    var dated = DATED_NAME.matcher(name);
    return !dated.matches()
        || Timestamps.isAfter(Long.parseUnsignedLong(dated.group(1), 16), header.truncatedTs());
  }

  private boolean isLost(String name, Map<String, FlushManifest> byName) {
    return !name.isEmpty()
        && !byName.containsKey(name)
        && Timestamps.isAfter(flushTs(name), header.truncatedTs());
  }

  private Gap gap(String name, long store, long maxTs, NavigableMap<String, FlushManifest> byName) {
    long flushTs = flushTs(name);
    long survivorTs =
        byName.headMap(name, false).descendingMap().values().stream()
            .filter(flush -> flush.store() == store)
            .mapToLong(FlushManifest::flushTs)
            .findFirst()
            .orElse(0);
    long knownTs = Timestamps.max(survivorTs, inventories.startBefore(store, flushTs).orElse(0));
    return new Gap(name, flushTs, knownTs == 0 ? flushTs : knownTs + 1, maxTs);
  }

  /// Reads the index, also while stores flush. Throws [StorageException] if there is no log backup
  /// or a manifest is invalid. A lost or damaged one is not an error here; see [#gaps].
  public static LogBackupIndex read(ExternalStorage log) {
    return read(log, List::forEach);
  }

  /// The same, with `forEach` to fetch the manifests. It may run its action on several threads, and
  /// returns once all names are done.
  public static LogBackupIndex read(
      ExternalStorage log, BiConsumer<List<String>, Consumer<String>> forEach) {
    var ranges = new ConcurrentHashMap<KeyRange, KeyRange>();
    return read(log, forEach, flush -> withSharedRanges(flush, ranges), _ -> {});
  }

  /// Like [#read(ExternalStorage, BiConsumer)], in memory that does not grow with the Regions times
  /// the flushes. The last flush has the checkpoints of all, so the result serves for
  /// [#checkpoint], [#gaps] and a truncation, but not for a restore.
  public static LogBackupIndex readSummary(
      ExternalStorage log, BiConsumer<List<String>, Consumer<String>> forEach) {
    var reached = new RangeMax<>(0L);
    return read(
        log,
        forEach,
        flush -> {
          synchronized (reached) {
            flush.checkpoints().forEach(one -> reached.raise(one.range(), one.ts()));
          }
          return withCheckpoints(flush, List.of());
        },
        byName -> {
          var all =
              reached.spans().stream()
                  .map(span -> new FlushManifest.Checkpoint(span.range(), span.value()))
                  .toList();
          if (!byName.isEmpty()) {
            byName.put(byName.lastKey(), withCheckpoints(byName.lastEntry().getValue(), all));
          }
        });
  }

  /// @param compact gives the form in which a manifest is kept
  /// @param complete may change the manifests once all are read
  private static LogBackupIndex read(
      ExternalStorage log,
      BiConsumer<List<String>, Consumer<String>> forEach,
      UnaryOperator<FlushManifest> compact,
      Consumer<NavigableMap<String, FlushManifest>> complete) {
    long taskStartTs = readHeader(log).startTs();
    var byName = new ConcurrentSkipListMap<String, FlushManifest>();
    Set<String> damaged = ConcurrentHashMap.newKeySet();
    var seen = new LinkedHashSet<>(log.list(FlushManifest.DIRECTORY));
    // Read after the listing, they cover all its flushes but those that are just ending.
    var inventories = LogInventories.read(log, taskStartTs, forEach, damaged::add);
    inventories
        .all()
        .map(LogInventory::lastManifest)
        .filter(name -> !name.isEmpty())
        .forEach(seen::add);
    List<String> pending = List.copyOf(seen);
    while (!pending.isEmpty()) {
      forEach.accept(
          pending,
          name -> {
            var flush = JsonFile.readIfIntact(log, name, FlushManifest.class, damaged::add);
            if (flush != null) {
              validate(flush, name, taskStartTs, log);
              byName.put(name, compact.apply(flush));
            }
          });
      // A listing is not atomic, so it may have a flush without the previous one.
      var missed = new ArrayList<String>();
      for (var name : pending) {
        var flush = byName.get(name);
        if (flush != null && !flush.previous().isEmpty() && seen.add(flush.previous())) {
          missed.add(flush.previous());
        }
      }
      pending = missed;
    }
    complete.accept(byName);
    var end = LogEvents.BREAKS.list(log).stream().findFirst().map(ts -> readBreak(log, ts));
    // A truncation writes the header first, so this one accounts for all that it has deleted.
    return new LogBackupIndex(readHeader(log), byName, inventories, end.orElse(null), damaged);
  }

  private static LogBreak readBreak(ExternalStorage log, long ts) {
    return LogEvents.BREAKS
        .readIfIntact(log, ts)
        .orElse(new LogBreak(ts, "the history had a break, whose record is damaged"));
  }

  /// Every flush of a store repeats its ranges, which would take most of the index's memory.
  private static FlushManifest withSharedRanges(
      FlushManifest flush, Map<KeyRange, KeyRange> ranges) {
    var checkpoints =
        flush.checkpoints().stream()
            .map(one ->
                new FlushManifest.Checkpoint(
                    ranges.computeIfAbsent(one.range(), range -> range), one.ts()))
            .toList();
    return withCheckpoints(flush, checkpoints);
  }

  private static FlushManifest withCheckpoints(
      FlushManifest flush, List<FlushManifest.Checkpoint> checkpoints) {
    return new FlushManifest(
        flush.taskStartTs(),
        flush.store(),
        flush.flushTs(),
        flush.maxTs(),
        flush.files(),
        flush.images(),
        checkpoints,
        flush.previous(),
        flush.scannedFromTs());
  }

  private static LogHeader readHeader(ExternalStorage log) {
    var header = JsonFile.read(log, LogHeader.NAME, LogHeader.class);
    if (header == null) {
      throw new StorageException(
          "there is no log backup in " + log.location() + ": " + LogHeader.NAME + " is missing");
    }
    return header;
  }

  private static void validate(
      FlushManifest flush, String name, long taskStartTs, ExternalStorage log) {
    var where = "flush manifest " + name + " in " + log.location();
    if (flush.taskStartTs() != taskStartTs) {
      throw new StorageException(
          where
              + " belongs to another log backup task, which started at "
              + RestoreWindow.describe(flush.taskStartTs())
              + "; this one started at "
              + RestoreWindow.describe(taskStartTs));
    }
    if (!flush.objectName().equals(name)) {
      throw new StorageException(where + " was written as " + flush.objectName());
    }
    var previous = flush.previous();
    if (!previous.isEmpty()
        && (!MANIFEST_NAME.matcher(previous).matches() || previous.compareTo(name) >= 0)) {
      throw new StorageException(where + " does not name an earlier flush as its previous one");
    }
    for (var file : flush.files()) {
      if (!file.name().startsWith(DATA_DIRECTORY) || file.name().contains("/../")) {
        throw new StorageException(
            where
                + " lists a file outside "
                + DATA_DIRECTORY
                + ": "
                + Printable.of(file.name().getBytes(UTF_8)));
      }
    }
  }

  private static long flushTs(String manifestName) {
    int start = FlushManifest.DIRECTORY.length();
    return Long.parseUnsignedLong(manifestName, start, manifestName.indexOf('-', start), 16);
  }

  /// Whether a flush and everything in it date from `ts` or earlier.
  static boolean endsBy(FlushManifest flush, long ts) {
    return !Timestamps.isAfter(Timestamps.max(flush.maxTs(), flush.flushTs()), ts);
  }

  public LogHeader header() {
    return header;
  }

  /// The flushes in the order of their flush ts.
  public List<FlushManifest> flushes() {
    return flushes;
  }

  /// The break in history at which the log ends, if there is one.
  Optional<LogBreak> end() {
    return Optional.ofNullable(end);
  }

  LogInventories inventories() {
    return inventories;
  }

  /// The manifests that are known to be lost, oldest first. Without an inventory, the loss of the
  /// last manifest of a store's session shows only in [#firstUnsupportedScan].
  public List<Gap> gaps() {
    return gaps;
  }

  /// The manifests and inventories that are damaged. They count as lost.
  List<String> damagedFiles() {
    return damagedFiles;
  }

  /// The flush ts at which the checkpoint reached `ts`, or the highest timestamp if it has not.
  long flushThatReaches(long ts) {
    var checkpoints = initialCheckpoints();
    for (var flush : flushes) {
      flush.checkpoints().forEach(reached -> checkpoints.raise(reached.range(), reached.ts()));
      if (!Timestamps.isBefore(flush.maxTs(), ts) && !Timestamps.isBefore(checkpoints.min(), ts)) {
        return flush.flushTs();
      }
    }
    return Timestamps.MAX;
  }

  /// Whether the log may have a change of data after `ts`.
  public boolean mayHaveChangesAfter(long ts) {
    return flushes.stream()
            .anyMatch(flush ->
                !endsBy(flush, ts) && !(flush.files().isEmpty() && flush.images().isEmpty()))
        || inventories.destroyed().anyMatch(range -> Timestamps.isAfter(range.ts(), ts));
  }

  /// The timestamp up to which the whole key space was flushed, regardless of [#gaps].
  public long checkpoint() {
    return checkpointBefore(Timestamps.MAX);
  }

  /// The checkpoint according to the flushes before `flushTs`.
  long checkpointBefore(long flushTs) {
    return checkpointOf(flush -> Timestamps.isBefore(flush.flushTs(), flushTs));
  }

  private long checkpointOf(Predicate<FlushManifest> counts) {
    var checkpoints = initialCheckpoints();
    for (var flush : flushes) {
      if (counts.test(flush)) {
        flush.checkpoints().forEach(reached -> checkpoints.raise(reached.range(), reached.ts()));
      }
    }
    return checkpoints.min();
  }

  /// A warning if the changes after `fromTs` and up to `toTs` may depend on files whose loss
  /// nothing would show.
  Optional<String> undetectableLoss(long fromTs, long toTs) {
    var uncovered = flushes.stream().filter(flush -> !inventories.covers(flush)).toList();
    return uncovered.stream()
        .filter(flush -> !inventories.isNextAfterOne(flush))
        .filter(flush -> !inventories.beginsBetween(flush.store(), flush.flushTs(), fromTs))
        .reduce((_, later) -> later)
        .or(() ->
            uncovered.isEmpty() || !Timestamps.isAfter(toTs, checkpointOf(inventories::covers))
                ? Optional.empty()
                : Optional.of(uncovered.getLast()))
        .map(flush ->
            "cannot tell whether the log has lost a store's last manifest or a file under log/definitions or log/destroyed, because no file under %s covers %s. Releases 0.2 and 0.3 write none, and 0.2 records neither definitions nor destroyed ranges"
                .formatted(LogInventory.DIRECTORY, flush.objectName()));
  }

  /// The last flush whose inventory is certainly lost, since a release that writes inventories has
  /// written it. The later flushes of its session may be lost with it.
  Optional<FlushManifest> lastFlushWithLostInventory() {
    return flushes.reversed().stream()
        .filter(flush -> !inventories.covers(flush) && !inventories.isNextAfterOne(flush))
        .filter(flush -> flush.files().stream().anyMatch(LogDataFile::isDated))
        .filter(flush -> !endsBy(flush, header.truncatedTs()))
        .findFirst();
  }

  /// The files of definitions that are lost although the log was not truncated that far.
  ///
  /// @param listed the timestamps of the existing ones, from a listing that is newer than this
  ///   index
  List<LogInventory.Definitions> lostDefinitions(Set<Long> listed) {
    return inventories
        .all()
        .flatMap(one -> one.definitions().stream())
        .filter(file ->
            !listed.contains(file.ts()) && Timestamps.isAfter(file.ts(), header.truncatedTs()))
        .sorted(Comparator.comparingLong(LogInventory.Definitions::ts))
        .toList();
  }

  /// The first flush with a scan that started from a checkpoint after `ts` which the flushes before
  /// it do not reach. Such a scan left out versions that were in a manifest that is now lost.
  Optional<FlushManifest> firstUnsupportedScan(long ts) {
    var checkpoints = initialCheckpoints();
    for (var flush : flushes) {
      long from = flush.scannedFromTs();
      if (Timestamps.isAfter(from, ts) && Timestamps.isAfter(from, checkpoints.min())) {
        return Optional.of(flush);
      }
      flush.checkpoints().forEach(reached -> checkpoints.raise(reached.range(), reached.ts()));
    }
    return Optional.empty();
  }

  /// The highest checkpoint from which an [unsupported scan][#firstUnsupportedScan] started, or 0.
  /// It also works on a summary, because it reads from `log` the manifests that could support a
  /// scan.
  long lastUnsupportedScanStart(ExternalStorage log) {
    var checkpoints = initialCheckpoints();
    long unsupportedTs = 0;
    int unread = 0;
    for (int i = 0; i < flushes.size(); i++) {
      long from = flushes.get(i).scannedFromTs();
      if (Timestamps.isAfter(from, unsupportedTs) && Timestamps.isAfter(from, checkpoints.min())) {
        flushes.subList(unread, i).stream()
            .filter(earlier -> !Timestamps.isBefore(earlier.maxTs(), from))
            .flatMap(earlier -> storedCheckpoints(log, earlier).stream())
            .forEach(reached -> checkpoints.raise(reached.range(), reached.ts()));
        unread = i;
        if (Timestamps.isAfter(from, checkpoints.min())) {
          unsupportedTs = from;
        }
      }
    }
    return unsupportedTs;
  }

  private static List<FlushManifest.Checkpoint> storedCheckpoints(
      ExternalStorage log, FlushManifest flush) {
    var stored = JsonFile.read(log, flush.objectName(), FlushManifest.class);
    return stored == null ? List.of() : stored.checkpoints();
  }

  /// The checkpoint from which a scan may have had to find commits up to `ts` in a range that was
  /// already destroyed, if there is such a scan.
  OptionalLong scanAfterDestruction(DestroyedRange destroyed, long ts) {
    return scansAcross(ts)
        .filter(flush -> destroyed.ts() < flush.flushTs() + DESTRUCTION_DELAY_MAX)
        .filter(flush ->
            flush.images().stream().anyMatch(image -> image.range().overlaps(destroyed.range())))
        .mapToLong(FlushManifest::scannedFromTs)
        .min();
  }

  /// The flushes with a scan that ran after `ts` and started from a checkpoint before it.
  Stream<FlushManifest> scansAcross(long ts) {
    return flushes.stream()
        .filter(
            flush -> flush.scannedFromTs() != 0 && Timestamps.isBefore(flush.scannedFromTs(), ts))
        .filter(flush ->
            flush.images().stream().anyMatch(image -> Timestamps.isAfter(image.stamp(), ts)));
  }

  /// A truncation never passes the checkpoint, so its timestamp stands in for what it deleted.
  RangeMax<Long> initialCheckpoints() {
    return new RangeMax<>(Timestamps.max(header.startTs(), header.truncatedTs()));
  }
}
