package dev.cairn.backup.restore;

import dev.cairn.backup.format.BackupRecord;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.RegionBounds;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Chooses the keys that split a range into parts, given its live records in key order.
final class PartSplitter implements Consumer<BackupRecord> {
  private final long partBytes;
  private final List<Key> cuts = new ArrayList<>();
  private long bytes;

  /// The decodable key at which the current part is to end, once that part is full.
  private @Nullable Key wanted;

  PartSplitter(long partBytes) {
    this.partBytes = partBytes;
  }

  @Override
  public void accept(BackupRecord record) {
    var key = WinnerTable.keyOf(record);
    if (wanted == null && bytes >= partBytes) {
      wanted = RegionBounds.ceiling(key);
    }
    if (wanted != null) {
      boolean reached = wanted.compareTo(key) <= 0;
      // Between raw keys with a long common prefix there is no decodable key.
      if (reached || bytes >= partBytes + partBytes / RegionBounds.STEPS_PER_PART) {
        cuts.add(reached ? wanted : key);
        wanted = null;
        bytes = 0;
      }
    }
    bytes += record.size();
  }

  /// The parts of `range`, with guards around the bounds that are not decodable.
  List<KeyRange> split(KeyRange range) {
    var ranges = new ArrayList<KeyRange>();
    var start = range.start();
    for (var cut : RegionBounds.withGuards(cuts, range)) {
      ranges.add(new KeyRange(start, cut));
      start = cut;
    }
    ranges.add(new KeyRange(start, range.end()));
    return ranges;
  }
}
