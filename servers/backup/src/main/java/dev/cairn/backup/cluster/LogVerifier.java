package dev.cairn.backup.cluster;

import dev.cairn.backup.format.FileRef;
import dev.cairn.backup.format.FlushManifest;
import dev.cairn.backup.format.RecordFile;
import dev.cairn.backup.restore.LogBackupIndex;
import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.backup.storage.StorageException;
import dev.cairn.backup.storage.StrictStorage;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import kvproto.cairnpb.LogVerification;

/// Reads the data files of a log to find damage. Its calls block, and throw `CairnException` if the
/// storage fails.
///
/// @param index that of `log`; may be a summary
/// @param beforeRead throws to end the verification
public record LogVerifier(ExternalStorage log, LogBackupIndex index, Runnable beforeRead) {
  /// Smaller files are read many at a time, and count as this size, since each costs a request.
  private static final long SMALL_BYTES = 64 << 10;

  /// The names of all data files that are damaged or missing.
  public List<String> unusableFiles() {
    return unusable(index.flushes()).stream().map(FileRef::name).sorted().toList();
  }

  /// Reads the flushes that are new since `previous`, the damaged one, and about `rereadBytes` of
  /// the others in turn.
  LogVerification advance(LogVerification previous, long rereadBytes) {
    var damaged = flushes(ts -> ts == previous.getDamagedTs());
    // The damage that has been repaired may have hidden an older one.
    boolean startsOver =
        previous.getLogStartTs() != index.header().startTs()
            || (!damaged.isEmpty() && unusable(damaged).isEmpty());
    var known = startsOver ? LogVerification.getDefaultInstance() : previous;
    var due = new ArrayList<>(flushes(ts -> ts > known.getVerifiedTs()));
    due.addAll(damaged);
    var reread = nextToReread(known, rereadBytes);
    due.addAll(reread);
    var unusable = unusable(due);
    return LogVerification.newBuilder()
        .setLogStartTs(index.header().startTs())
        .setVerifiedTs(index.checkpoint())
        .setRereadTs(reread.isEmpty() ? 0 : reread.getLast().flushTs())
        .setDamagedTs(
            index.flushes().stream()
                .filter(flush -> flush.files().stream().anyMatch(unusable::contains))
                .mapToLong(FlushManifest::flushTs)
                .max()
                .orElse(0))
        .build();
  }

  /// A timestamp that is at least that of every change in the damaged files, or 0.
  long lastLoss(LogVerification found) {
    return flushes(ts -> ts <= found.getDamagedTs()).stream()
        .mapToLong(FlushManifest::maxTs)
        .max()
        .orElse(0);
  }

  private List<FlushManifest> nextToReread(LogVerification known, long bytesMax) {
    var inTurn =
        new ArrayList<>(flushes(ts -> ts > known.getRereadTs() && ts <= known.getVerifiedTs()));
    inTurn.addAll(flushes(ts -> ts <= known.getRereadTs()));
    int count = 0;
    for (long bytes = 0; count < inTurn.size() && bytes < bytesMax; count++) {
      bytes +=
          inTurn.get(count).files().stream()
              .mapToLong(file -> Math.max(file.size(), SMALL_BYTES))
              .sum();
    }
    return inTurn.subList(0, count);
  }

  private List<FlushManifest> flushes(LongPredicate flushTs) {
    return index.flushes().stream().filter(flush -> flushTs.test(flush.flushTs())).toList();
  }

  private Set<FileRef> unusable(List<FlushManifest> flushes) {
    Set<FileRef> found = ConcurrentHashMap.newKeySet();
    Consumer<FileRef> verify =
        file -> {
          beforeRead.run();
          try {
            var _ = RecordFile.read(new StrictStorage(log), file);
          } catch (StorageException _) {
            found.add(file);
          }
        };
    var files = flushes.stream().flatMap(flush -> flush.files().stream()).distinct().toList();
    LogIndexReader.fetchAll(
        files.stream().filter(file -> file.dataBytes() < SMALL_BYTES).toList(), verify);
    files.stream().filter(file -> file.dataBytes() >= SMALL_BYTES).forEach(verify);
    return found;
  }
}
