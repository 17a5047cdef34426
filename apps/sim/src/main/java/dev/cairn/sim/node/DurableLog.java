package dev.cairn.sim.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cairn.backup.format.BackupRecord;
import dev.cairn.backup.format.FlushManifest;
import dev.cairn.backup.format.JsonFile;
import dev.cairn.backup.format.Position;
import dev.cairn.backup.format.RecordBatch;
import dev.cairn.backup.format.RecordFile;
import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.RangeMax;
import dev.cairn.sim.trace.Trace;
import dev.cairn.sim.trace.TraceEvent.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/// What the log backup has in external storage right now, followed manifest by manifest.
public final class DurableLog {
  private final Trace trace;
  private final RecordedStorage storage = new RecordedStorage(this::onWrite);
  private final RangeMax<Long> checkpoints = new RangeMax<>(0L);
  private final RangeMax<Position> cleared = new RangeMax<>(Position.ZERO);
  private final Map<Key, RawValue> raw = new TreeMap<>();
  private final List<Advance> advances = new ArrayList<>();

  /// A moment at which the checkpoint advanced.
  ///
  /// @param changes the number of changes to the storage until then
  public record Advance(int changes, long checkpoint) {}

  private record RawValue(Position position, Optional<String> value) {}

  DurableLog(Trace trace) {
    this.trace = trace;
  }

  /// Direct access to the storage, without delays or failures.
  public ExternalStorage storage() {
    return storage;
  }

  /// A copy of the storage as it was at that moment.
  public ExternalStorage storageAt(Advance advance) {
    return storage.after(advance.changes());
  }

  /// The checkpoint according to the flush manifests; 0 until they cover the key space.
  public long checkpoint() {
    return checkpoints.min();
  }

  /// Oldest first.
  public List<Advance> advances() {
    return advances;
  }

  /// The newest value of a raw key, even if it is beyond the checkpoint.
  public Optional<String> rawValue(Key key) {
    var newest = raw.get(key);
    return newest == null || cleared.get(key).compareTo(newest.position()) > 0
        ? Optional.empty()
        : newest.value();
  }

  private void onWrite(String name) {
    if (!name.startsWith(FlushManifest.DIRECTORY)) {
      return;
    }
    var manifest = Objects.requireNonNull(JsonFile.read(storage, name, FlushManifest.class));
    manifest.files().forEach(file -> RecordFile.read(storage, file).forEach(this::add));
    manifest.images().forEach(image -> cleared.raise(image.range(), image.position()));
    var contents = "flush: " + manifest.checkpoints() + " " + manifest.images();
    trace.event("storage", Kind.ARRIVES, 0, manifest.store(), contents);
    long before = checkpoint();
    manifest.checkpoints().forEach(one -> checkpoints.raise(one.range(), one.ts()));
    if (checkpoint() > before) {
      advances.add(new Advance(storage.changeCount(), checkpoint()));
    }
  }

  private void add(RecordBatch batch) {
    for (int i = 0; i < batch.records().size(); i++) {
      var position = batch.position().plus(i);
      switch (batch.records().get(i)) {
        case BackupRecord.Raw(_, var key, var bytes) -> {
          var value = Optional.ofNullable(bytes).map(some -> new String(some, UTF_8));
          raw.merge(
              key,
              new RawValue(position, value),
              (old, added) -> old.position().compareTo(position) < 0 ? added : old);
        }
        case BackupRecord.RawDeleted(_, KeyRange range) -> cleared.raise(range, position);
        case BackupRecord.Version _, BackupRecord.VersionsDeleted _ -> {}
      }
    }
  }
}
