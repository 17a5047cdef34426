package dev.cairn.backup.cluster;

import dev.cairn.backup.restore.BackupSource;
import dev.cairn.backup.storage.UnusableDataException;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The passes of one restore over the parts of its source. Blocking.
final class RestoreLoader {
  /// The size of a request that goes through the Raft log.
  private static final long WRITE_BYTES = 1 << 20;

  /// For all batches that are being filled or sent.
  private static final long MEMORY_BYTES = 256 << 20;

  private final Input input;
  private final RestoreTarget target;
  private final RestoreSurvey survey;
  private final ProgressListener progress;
  private final Set<BackupSource.Part> checked = new HashSet<>();
  private final Queue<BackupSource.Part> started = new ConcurrentLinkedQueue<>();
  private final LongAdder expired = new LongAdder();
  private volatile @Nullable UnusableDataException unusable;

  /// What to restore.
  ///
  /// @param concurrency how many parts are read at a time
  /// @param overwrites whether to replace the raw values that clients have written
  record Input(
      BackupSource source,
      RestoreKeys keys,
      long commitTs,
      int concurrency,
      LongSupplier nowSeconds,
      boolean overwrites) {}

  /// @param survey gets the pairs of each part when it is first read
  RestoreLoader(
      Input input, RestoreTarget target, RestoreSurvey survey, ProgressListener progress) {
    this.input = input;
    this.target = target;
    this.survey = survey;
    this.progress = progress;
  }

  /// Reads parts without writing them.
  ///
  /// @param onPairs gets the pairs in chunks, on several threads
  void check(
      List<BackupSource.Part> parts, BiConsumer<BackupSource.Part, List<RestorePair>> onPairs) {
    forEachPart(
        "check",
        parts,
        (part, meter) ->
            read(
                part,
                pairs -> {
                  meter.advance(survey.add(pairs));
                  onPairs.accept(part, pairs);
                }));
    checked.addAll(parts);
  }

  /// Writes parts. If it throws [UnusableDataException], all writes that it began have ended.
  ///
  /// @param ingestBytes the size of a request that stores ingest as files; 0 if they cannot
  void write(
      List<BackupSource.Part> parts, long ingestBytes, Consumer<BackupSource.Part> onWritten) {
    int inFlight = ingestBytes == 0 ? 2 * input.concurrency() : input.concurrency() + 1;
    long batchBytes =
        Math.max(
            WRITE_BYTES, Math.min(ingestBytes, MEMORY_BYTES / (input.concurrency() + inFlight)));
    var slots = new Semaphore(inFlight, true);
    forEachPart(
        "restore",
        parts,
        (part, meter) -> {
          if (unusable == null && tryWrite(part, batchBytes, slots, meter)) {
            onWritten.accept(part);
          }
        });
    var failure = unusable;
    if (failure != null) {
      throw failure;
    }
    checked.addAll(parts);
  }

  private boolean tryWrite(
      BackupSource.Part part, long batchBytes, Semaphore slots, PartMeter meter) {
    started.add(part);
    try (var writes = new RestoreTasks(slots)) {
      var batcher =
          new PairBatcher(
              batchBytes,
              batch ->
                  writes.start(() -> {
                    // Even a small rest becomes a file: in a memtable with others it would span the
                    // ranges
                    // between them, and keep later files out of the lowest level.
                    writeBatch(batch, batchBytes > WRITE_BYTES);
                    meter.advance(batch.stream().mapToLong(RestorePair::size).sum());
                  }));
      boolean isComplete =
          tryRead(
              part,
              pairs -> {
                if (!checked.contains(part)) {
                  survey.add(pairs);
                }
                pairs.forEach(batcher::add);
              });
      if (isComplete) {
        batcher.flush();
      }
      writes.awaitAll();
      return isComplete;
    }
  }

  private void writeBatch(List<RestorePair> batch, boolean asFiles) {
    var format = input.keys().format();
    if (input.overwrites()) {
      target.write(batch, format, input.commitTs(), asFiles);
    } else {
      target.writeUnlessChanged(
          batch, format, input.commitTs(), asFiles, input.nowSeconds().getAsLong());
    }
  }

  /// The parts of which [#write] may have written anything.
  List<BackupSource.Part> started() {
    return List.copyOf(started);
  }

  /// Deletes parts key by key, so that other data in the target stays.
  void undo(List<BackupSource.Part> parts) {
    forEachPart(
        "undo",
        parts,
        (part, _) -> {
          var batcher =
              new PairBatcher(
                  WRITE_BYTES,
                  batch ->
                      target.undo(
                          batch,
                          input.keys().format(),
                          input.commitTs(),
                          input.nowSeconds().getAsLong()));
          // It ends where the first read did.
          tryRead(
              part,
              pairs -> {
                pairs.forEach(survey::checkLength);
                pairs.forEach(
                    pair -> batcher.add(pair.rawFamily() == null ? pair.withoutValue() : pair));
              });
          batcher.flush();
        });
  }

  private boolean tryRead(BackupSource.Part part, Consumer<List<RestorePair>> sink) {
    try {
      read(part, sink);
      return true;
    } catch (UnusableDataException e) {
      unusable = e;
      return false;
    }
  }

  private void read(BackupSource.Part part, Consumer<List<RestorePair>> sink) {
    input
        .source()
        .read(
            part,
            records -> {
              var pairs = RestorePair.of(records, input.keys(), input.nowSeconds().getAsLong());
              if (!checked.contains(part)) {
                expired.add(records.size() - pairs.size());
              }
              sink.accept(pairs);
            });
  }

  /// How many raw pairs were not live when they were first read.
  long expiredPairs() {
    return expired.sum();
  }

  private void forEachPart(
      String phase,
      List<BackupSource.Part> parts,
      BiConsumer<BackupSource.Part, PartMeter> action) {
    if (parts.isEmpty()) {
      return;
    }
    progress.begin(phase, size(parts));
    RestoreTasks.forEach(
        parts,
        input.concurrency(),
        part -> {
          var meter = new PartMeter(part);
          action.accept(part, meter);
          meter.finish();
        });
  }

  static long size(List<BackupSource.Part> parts) {
    return parts.stream().mapToLong(BackupSource.Part::dataBytes).sum();
  }

  /// Reports exactly a part's `dataBytes`, although its live pairs may be smaller or larger.
  private final class PartMeter {
    private long unitsLeft;

    PartMeter(BackupSource.Part part) {
      unitsLeft = part.dataBytes();
    }

    synchronized void advance(long bytes) {
      long units = Math.min(bytes, unitsLeft);
      unitsLeft -= units;
      progress.advance(units, bytes);
    }

    synchronized void finish() {
      progress.advance(unitsLeft, 0);
    }
  }
}
