package dev.cairn.engine.rocks;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cairn.engine.ColumnFamily;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.rocksdb.AbstractEventListener;
import org.rocksdb.CompactionJobInfo;
import org.rocksdb.ExternalFileIngestionInfo;
import org.rocksdb.FlushJobInfo;
import org.rocksdb.RocksDB;

/// Counts flushes and compactions, and forwards the flushes, on RocksDB's threads. An atomic flush
/// is reported once per column family, after all of them are durable.
///
/// It does not listen for background errors: the Java binding (11.8.1) throws on reasons that it
/// does not know. RocksDB remembers those errors and fails the next write with them.
final class RocksEventListener extends AbstractEventListener {
  private static final String FLUSHES = "flushes.";
  private static final String COMPACTIONS = "compactions.";

  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private final Map<String, Long> counts = new ConcurrentHashMap<>();

  private final Map<String, Long> newestFiles = new ConcurrentHashMap<>();

  RocksEventListener() {
    super(
        EnabledEventCallback.ON_FLUSH_COMPLETED,
        EnabledEventCallback.ON_COMPACTION_COMPLETED,
        EnabledEventCallback.ON_EXTERNAL_FILE_INGESTED);
    for (var family : ColumnFamily.values()) {
      counts.put(FLUSHES + family.familyName(), 0L);
      counts.put(COMPACTIONS + family.familyName(), 0L);
    }
  }

  void add(Runnable listener) {
    listeners.add(listener);
  }

  @Override
  public void onFlushCompleted(RocksDB db, FlushJobInfo info) {
    counts.merge(FLUSHES + info.getColumnFamilyName(), 1L, Long::sum);
    onFile(info.getColumnFamilyName(), info.getFilePath());
    listeners.forEach(Runnable::run);
  }

  @Override
  public void onCompactionCompleted(RocksDB db, CompactionJobInfo info) {
    var family = new String(info.columnFamilyName(), UTF_8);
    counts.merge(COMPACTIONS + family, 1L, Long::sum);
    info.outputFiles().forEach(path -> onFile(family, path));
  }

  @Override
  public void onExternalFileIngested(RocksDB db, ExternalFileIngestionInfo info) {
    onFile(info.getColumnFamilyName(), info.getInternalFilePath());
  }

  private void onFile(String family, String path) {
    newestFiles.merge(family, TableFiles.numberOf(path), Math::max);
  }

  /// The highest number of a file that was added to `family` since the start, or 0.
  long newestFile(ColumnFamily family) {
    return newestFiles.getOrDefault(family.familyName(), 0L);
  }

  /// The events since the start, as statistics such as `flushes.write`.
  Map<String, Long> counts() {
    return Map.copyOf(counts);
  }
}
