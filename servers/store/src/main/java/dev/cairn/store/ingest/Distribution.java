package dev.cairn.store.ingest;

import dev.cairn.base.env.Loop;
import dev.cairn.engine.replicated.Region;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;

/// Decides when enough replicas have the files of one ingest. It waits for all of them, so that a
/// load runs at the pace of the slowest, but only briefly once a quorum has the files.
///
/// Thread: `loop`.
final class Distribution {
  private static final Duration AFTER_QUORUM = Duration.ofSeconds(2);

  private final Region region;
  private final Loop loop;
  private final Consumer<Boolean> done;
  private final Set<Long> holders = new HashSet<>();

  private int unanswered;
  private boolean finished;

  /// @param done receives whether a quorum has the files
  Distribution(Region region, Loop loop, Consumer<Boolean> done) {
    this.region = region;
    this.loop = loop;
    this.done = done;
    this.unanswered = region.peers().size();
  }

  /// Call it once for the store of each peer.
  void onResult(long store, boolean hasFiles) {
    if (hasFiles) {
      holders.add(store);
    }
    if (--unanswered == 0) {
      finish();
    } else if (hasQuorum()) {
      loop.schedule(AFTER_QUORUM, this::finish);
    }
  }

  private boolean hasQuorum() {
    return region.hasQuorumWithout(store -> !holders.contains(store));
  }

  private void finish() {
    if (!finished) {
      finished = true;
      done.accept(hasQuorum());
    }
  }
}
