package dev.cairn.engine.replicated;

import dev.cairn.base.bytes.KeyRange;
import java.util.List;

/// The timestamp and key ranges of a follower read, for the leader's [ReadGuard].
public record ReadIntent(long timestamp, List<KeyRange> ranges) {
  public ReadIntent {
    ranges = List.copyOf(ranges);
  }
}
