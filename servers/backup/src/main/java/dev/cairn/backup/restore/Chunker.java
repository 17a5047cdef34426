package dev.cairn.backup.restore;

import dev.cairn.backup.format.BackupRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Groups records into lists of bounded size. Not thread-safe.
final class Chunker implements Consumer<BackupRecord> {
  static final int RECORDS_MAX = 4096;

  /// A chunk exceeds this by less than one record.
  static final int BYTES_MAX = 1 << 20;

  private final Consumer<List<BackupRecord>> sink;
  private List<BackupRecord> chunk = new ArrayList<>();
  private long bytes;

  Chunker(Consumer<List<BackupRecord>> sink) {
    this.sink = sink;
  }

  static boolean isFull(int records, long bytes) {
    return records >= RECORDS_MAX || bytes >= BYTES_MAX;
  }

  @Override
  public void accept(BackupRecord record) {
    chunk.add(record);
    bytes += record.size();
    if (isFull(chunk.size(), bytes)) {
      flush();
    }
  }

  void flush() {
    if (!chunk.isEmpty()) {
      sink.accept(chunk);
      chunk = new ArrayList<>();
      bytes = 0;
    }
  }
}
