package dev.cairn.server.feature.importer.download;

import com.google.protobuf.ByteString;
import dev.cairn.base.env.Clock;
import dev.cairn.engine.ColumnFamily;
import java.time.Duration;
import java.util.LinkedHashMap;
import kvproto.import_sstpb.SSTMeta;
import org.jspecify.annotations.Nullable;

/// The downloads that wait for an ingest, by uuid and column family. A follower is never asked to
/// ingest, so they expire. A client whose download is gone downloads again. Thread-safe.
final class PendingDownloads {
  /// An entry takes about 2 KiB. With many small tables, one Region has thousands of files.
  private static final long HEAP_BYTES_PER_ENTRY = 32 << 10;

  private static final Duration RETENTION = Duration.ofMinutes(15);

  private final Clock clock;
  private final long countMax;
  private final LinkedHashMap<Id, Entry> oldestFirst = new LinkedHashMap<>();

  private record Id(ByteString uuid, @Nullable ColumnFamily family) {
    static Id of(SSTMeta meta) {
      return new Id(meta.getUuid(), ColumnFamily.ofData(meta.getCfName()));
    }
  }

  private record Entry(Download download, long addedNanos, boolean isIngested) {}

  PendingDownloads(Clock clock, long heapBytes) {
    this.clock = clock;
    countMax = heapBytes / HEAP_BYTES_PER_ENTRY;
  }

  /// A download may be repeated. Throws [RefusedException] if its uuid is that of another.
  synchronized void add(Download download) {
    var request = download.request();
    var earlier = get(request.getSst());
    if (earlier != null
        && !(earlier.sha256().equals(download.sha256())
            && earlier.range().equals(download.range())
            && earlier.request().getRewriteRule().equals(request.getRewriteRule()))) {
      throw new RefusedException("its uuid is already used by a different download");
    }
    oldestFirst.putLast(
        Id.of(request.getSst()), new Entry(download, clock.monotonicNanos(), false));
    if (oldestFirst.size() > countMax) {
      oldestFirst.pollFirstEntry();
    }
  }

  synchronized @Nullable Download get(SSTMeta meta) {
    var entry = oldestFirst.get(Id.of(meta));
    return entry == null ? null : entry.download();
  }

  /// The newest download of the other file of the same transactional range, for the same keys.
  synchronized @Nullable Download partnerOf(Download download) {
    var name = download.partnerName();
    for (var entry : oldestFirst.sequencedValues().reversed()) {
      var other = entry.download();
      if (other.name().equals(name) && other.hasSameSelection(download)) {
        return other;
      }
    }
    return null;
  }

  /// Records that the ingest of its partner has written the download's pairs.
  synchronized void markIngested(Download download) {
    oldestFirst.computeIfPresent(
        Id.of(download.request().getSst()),
        (_, entry) -> new Entry(entry.download(), entry.addedNanos(), true));
  }

  synchronized boolean isIngested(Download download) {
    var entry = oldestFirst.get(Id.of(download.request().getSst()));
    return entry != null && entry.isIngested();
  }

  synchronized void remove(SSTMeta meta) {
    oldestFirst.remove(Id.of(meta));
  }

  synchronized void removeExpired() {
    long now = clock.monotonicNanos();
    oldestFirst.values().removeIf(entry -> now - entry.addedNanos() > RETENTION.toNanos());
  }
}
