package dev.cairn.client.feed;

import com.google.protobuf.ByteString;
import dev.cairn.client.error.RejectedException;
import dev.cairn.client.routing.Target;
import dev.cairn.net.channel.Backoff;
import java.util.ArrayList;
import java.util.List;
import kvproto.cdcpb.Event;
import kvproto.cdcpb.Event.Row;

/// The subscription to the part of a watched range that lies in one Region.
final class Span {
  private final Gap origin;
  private final Target target;
  private final CommitSorter sorter;

  /// Outcomes that came before the incremental scan's prewrite could.
  private final List<Row> early = new ArrayList<>();

  private boolean isInitialized;
  private long resolvedTs;

  /// Wire keys without a subscription. An empty `high` is unbounded.
  ///
  /// @param position all their commits up to it have been received
  /// @param dueNanos when to subscribe
  record Gap(ByteString low, ByteString high, long position, Backoff backoff, long dueNanos) {}

  Span(Gap origin, Target target, CommitSorter sorter) {
    this.origin = origin;
    this.target = target;
    this.sorter = sorter;
  }

  Target target() {
    return target;
  }

  boolean isInitialized() {
    return isInitialized;
  }

  long position() {
    return Math.max(origin.position, resolvedTs);
  }

  Gap keys() {
    return new Gap(origin.low, origin.high, position(), origin.backoff, 0);
  }

  void onResolved(long ts) {
    if (isInitialized) {
      resolvedTs = Math.max(resolvedTs, ts);
    }
  }

  /// Returns false if a commit lacks its prewrite, so that the range has to be scanned again.
  boolean onRow(Row row) {
    switch (row.getType()) {
      case PREWRITE -> sorter.addPrewrite(row);
      case COMMITTED -> commit(row);
      case COMMIT, ROLLBACK -> {
        var prewrite = sorter.prewriteOf(row);
        boolean isComplete =
            prewrite != null
                && prewrite.getGeneration() == 0
                && (!prewrite.getValue().isEmpty() || prewrite.getOpType() == Row.OpType.DELETE);
        if (isInitialized || isComplete) {
          return settle(row);
        }
        if (!sorter.isBeyondHorizon(row)) {
          early.add(row);
        }
      }
      case INITIALIZED -> {
        isInitialized = true;
        boolean isMatched = early.stream().allMatch(this::settle);
        early.clear();
        return isMatched;
      }
      case UNKNOWN, UNRECOGNIZED ->
          throw new RejectedException(
              "store " + target.store() + " sent a change of unknown type " + row.getTypeValue(),
              null);
    }
    return true;
  }

  private boolean settle(Row outcome) {
    var prewrite = sorter.removePrewrite(outcome);
    if (outcome.getType() == Event.LogType.ROLLBACK
        || outcome.getCommitTs() <= origin.position
        || sorter.isBeyondHorizon(outcome)) {
      return true;
    }
    if (prewrite != null) {
      commit(prewrite.toBuilder().setCommitTs(outcome.getCommitTs()).build());
    }
    return prewrite != null;
  }

  private void commit(Row row) {
    if (row.getCommitTs() <= origin.position) {
      return;
    }
    if (row.getCommitTs() <= resolvedTs) {
      throw FeedGapException.rejection(
          "store %d sent a commit at %d after the resolved ts %d"
              .formatted(target.store(), row.getCommitTs(), resolvedTs));
    }
    sorter.addCommit(row);
  }

  Gap end(long nowNanos) {
    sorter.removePrewrites(origin.low, origin.high);
    if (resolvedTs > origin.position) {
      origin.backoff.reset();
    }
    return new Gap(
        origin.low,
        origin.high,
        position(),
        origin.backoff,
        nowNanos + origin.backoff.next().toNanos());
  }
}
