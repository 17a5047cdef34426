package dev.cairn.pd.service.safepoint;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// An etcd in memory, without TiDB servers, whose writes can be made to fail.
public final class MapGcEtcd implements GcEtcd {
  private final Map<GcScope, Long> published = new HashMap<>();
  private boolean failing;

  /// The txn safe point that older clients would read.
  public long published(GcScope scope) {
    return published.getOrDefault(scope, 0L);
  }

  void failWrites(boolean fail) {
    failing = fail;
  }

  @Override
  public void publishTxnSafePoint(GcScope scope, long timestamp) throws IOException {
    if (failing) {
      throw new IOException("no leader");
    }
    published.merge(scope, timestamp, Math::max);
  }

  @Override
  public List<GcBarrier> minStartTimestamps(GcScope scope) {
    return List.of();
  }
}
