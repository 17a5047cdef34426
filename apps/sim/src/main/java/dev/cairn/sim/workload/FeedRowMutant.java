package dev.cairn.sim.workload;

import com.google.protobuf.ByteString;
import dev.cairn.mvcc.record.WriteRecord;
import dev.cairn.sim.node.Mutant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import kvproto.cdcpb.ChangeDataEvent;
import kvproto.cdcpb.Event;
import kvproto.cdcpb.Event.Row;

/// Changes the rows of one stream as a store with [Mutant#FEED_VALUE_LOST] or
/// [Mutant#FEED_ROLLBACK_LOST] would send them.
final class FeedRowMutant {
  private final Mutant mutant;
  private final Set<Long> initialized = new HashSet<>();
  private final Map<ByteString, Long> lastCommits = new HashMap<>();

  FeedRowMutant(Mutant mutant) {
    this.mutant = mutant;
  }

  ChangeDataEvent change(ChangeDataEvent message) {
    if (!mutant.needsFeeds()) {
      return message;
    }
    var changed = message.toBuilder();
    for (var event : changed.getEventsBuilderList()) {
      if (event.hasEntries()) {
        var rows =
            event.getEntries().getEntriesList().stream()
                .filter(this::isSent)
                .map(row -> withValue(event.getRegionId(), row))
                .toList();
        event.setEntries(Event.Entries.newBuilder().addAllEntries(rows));
      }
    }
    return changed.build();
  }

  private boolean isSent(Row row) {
    long lastCommit = lastCommits.merge(row.getKey(), row.getCommitTs(), Math::max);
    return mutant != Mutant.FEED_ROLLBACK_LOST
        || row.getType() != Event.LogType.ROLLBACK
        || row.getStartTs() != lastCommit;
  }

  private Row withValue(long region, Row row) {
    if (row.getType() == Event.LogType.INITIALIZED) {
      initialized.add(region);
    }
    boolean isLost =
        mutant == Mutant.FEED_VALUE_LOST
            && row.getType() == Event.LogType.PREWRITE
            && !initialized.contains(region)
            && row.getValue().size() > WriteRecord.SHORT_VALUE_MAX;
    return isLost ? row.toBuilder().clearValue().build() : row;
  }
}
