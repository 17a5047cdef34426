package dev.cairn.backup.cluster;

import com.google.protobuf.ByteString;
import dev.cairn.backup.restore.BackupSource;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.RegionBounds;
import dev.cairn.base.error.CairnException;
import dev.cairn.rpc.placement.PdClient;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;

/// Splits and scatters the target while it is empty. That only speeds the restore up, as stores
/// split large Regions themselves.
record RestoreSplitter(PdClient pd, ProgressListener progress) {
  private static final int SPLIT_BATCH_KEYS = 32;
  private static final int SPLIT_RETRIES = 4;
  private static final long REGION_BYTES_MIN = 48 << 20;

  /// Ascending bounds that give each part, or each run of small ones, a Region.
  static List<Key> boundsOf(List<BackupSource.Part> parts) {
    var bounds = new ArrayList<Key>();
    long bytes = 0;
    for (var part : parts) {
      if (bytes >= REGION_BYTES_MIN && part.dataBytes() > 0) {
        bounds.add(part.range().start());
        bytes = 0;
      }
      bytes += part.dataBytes();
    }
    return RegionBounds.withGuards(bounds, KeyRange.ALL);
  }

  void split(List<Key> bounds, Consumer<String> warnings) {
    if (bounds.isEmpty()) {
      return;
    }
    // Guards come first, so that an interruption leaves no undecodable bound without them.
    var ordered =
        bounds.stream()
            .sorted(Comparator.comparing(bound -> !RegionBounds.isDecodable(bound)))
            .map(bound -> ByteString.copyFrom(bound.bytes()))
            .toList();
    progress.begin("split", ordered.size());
    for (int from = 0; from < ordered.size(); from += SPLIT_BATCH_KEYS) {
      var batch = ordered.subList(from, Math.min(ordered.size(), from + SPLIT_BATCH_KEYS));
      try {
        long percent = PdClient.await(pd.splitRegions(batch, SPLIT_RETRIES, true));
        if (percent < 100) {
          warnings.accept("pre-splitting stopped early: PD completed " + percent + " % of a step");
          return;
        }
      } catch (CairnException failed) {
        warnings.accept("pre-splitting stopped early: " + failed.getMessage());
        return;
      }
      progress.advance(batch.size(), 0);
    }
  }
}
