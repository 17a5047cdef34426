package dev.cairn.sim.check;

import com.google.protobuf.ByteString;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import kvproto.cdcpb.ChangeDataEvent;
import kvproto.cdcpb.Event.Row;

/// Checks the order of the messages on one multiplexed change feed stream.
public final class FeedProtocolChecker {
  private final Map<Id, Subscription> subscriptions = new HashMap<>();
  private final BiConsumer<String, String> onViolation;

  private record Id(long request, long region) {}

  private record Prewrite(ByteString key, long startTs) {}

  /// @param onViolation receives the invariant and a description
  public FeedProtocolChecker(BiConsumer<String, String> onViolation) {
    this.onViolation = onViolation;
  }

  public void accept(ChangeDataEvent message) {
    for (var event : message.getEventsList()) {
      var subscription = subscription(event.getRequestId(), event.getRegionId());
      event.getEntries().getEntriesList().forEach(subscription::onRow);
      subscription.isInitialized |= event.getCairnRaw().hasPosition();
      subscription.hasEnded |= event.hasError();
    }
    var resolved = message.getResolvedTs();
    resolved
        .getRegionsList()
        .forEach(
            region -> subscription(resolved.getRequestId(), region).onResolved(resolved.getTs()));
  }

  private Subscription subscription(long request, long region) {
    return subscriptions.computeIfAbsent(new Id(request, region), Subscription::new);
  }

  private final class Subscription {
    private final Id id;
    private final Set<Prewrite> open = new LinkedHashSet<>();
    private final Set<Prewrite> settledEarly = new LinkedHashSet<>();
    private final Set<Prewrite> passedOnce = new HashSet<>();
    private boolean isInitialized;
    private boolean hasEnded;
    private long resolvedTs;

    Subscription(Id id) {
      this.id = id;
    }

    void onRow(Row row) {
      var prewrite = new Prewrite(row.getKey(), row.getStartTs());
      check(!hasEnded, "nothing follows a feed's error", () -> describe(row));
      check(
          row.getCommitTs() == 0 || row.getCommitTs() > resolvedTs,
          "no commit arrives below a resolved ts",
          () -> describe(row));
      switch (row.getType()) {
        case PREWRITE -> {
          if (!settledEarly.remove(prewrite)) {
            open.add(prewrite);
          }
        }
        case COMMIT, ROLLBACK -> {
          passedOnce.remove(prewrite);
          if (!open.remove(prewrite)) {
            settledEarly.add(prewrite);
          }
        }
        case INITIALIZED -> isInitialized = true;
        default -> {}
      }
      check(
          !isInitialized || settledEarly.isEmpty(),
          "every outcome has its prewrite",
          () -> describe(row));
    }

    void onResolved(long ts) {
      check(
          isInitialized && !hasEnded && ts >= resolvedTs,
          "a resolved ts follows the scan and never falls",
          () -> "resolved ts " + ts);
      // A late prewrite may follow a round whose resolved ts is sent only afterwards.
      for (var prewrite : open) {
        check(
            ts == resolvedTs || ts <= prewrite.startTs || passedOnce.add(prewrite),
            "a prewrite is settled before a resolved ts passes it",
            () -> prewrite.key.toStringUtf8() + " is locked at " + prewrite.startTs);
      }
      resolvedTs = ts;
    }

    private void check(boolean holds, String invariant, Supplier<String> what) {
      if (!holds) {
        onViolation.accept(invariant, id + " after resolved ts " + resolvedTs + ": " + what.get());
      }
    }
  }

  private static String describe(Row row) {
    return "%s of %s, start ts %d, commit ts %d"
        .formatted(row.getType(), row.getKey().toStringUtf8(), row.getStartTs(), row.getCommitTs());
  }
}
