package dev.cairn.tools.replicate;

import dev.cairn.base.error.CairnException;
import dev.cairn.client.error.RejectedException;
import dev.cairn.tools.io.ErrorLine;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;

/// Compares one keyspace of a standby with its primary, which finds the changes that no feed
/// reports. The standby remembers a difference until a later comparison finds none.
record Verification(Replication replication, String keyspace) {
  static final String ADVICE =
      "the primary has changed outside transactions or lost data, or something else wrote to the standby. Save the standby with 'cairn export' before you change it: it may have the only copy of a commit. Then correct its keys and run --verify again, or replicate to a new, empty cluster or keyspace";

  private static final int WRITE_ATTEMPTS = 5;
  private static final Duration WRITE_PAUSE = Duration.ofMillis(200);

  /// @param changingRawKeys those that changed too often to be compared
  record Counts(long keys, long rawKeys, long changingRawKeys) {}

  /// Throws [RejectedException] at the first difference.
  Counts run() {
    var standby = new Standby(replication.standby().client(keyspace));
    var before = standby.state();
    requireResumable(before);
    var txn = new TxnComparison(replication.primaryClient(keyspace), standby);
    var raw = new RawComparison(replication, keyspace);
    boolean hasRawKeys = before.coverage().followsRawKeys();
    var found = txn.run().or(() -> hasRawKeys ? raw.run() : Optional.empty());
    if (found.isPresent()) {
      throw new RejectedException(
          found.get()
              + replication.standby().label(keyspace)
              + ": "
              + ADVICE
              + remember(found.get()),
          null);
    }
    if (before.difference() != null) {
      // Another comparison may have found something new meanwhile.
      update((stored, _) ->
          Objects.equals(before.difference(), stored.difference())
              ? stored.withDifference(null)
              : null);
    }
    return new Counts(txn.equalKeys(), raw.equalKeys(), raw.changingKeys());
  }

  private void requireResumable(ReplicationState state) {
    var history = replication.history(keyspace);
    history.requireFollower(state);
    if (state.gap() != null) {
      throw state.cannotResume();
    }
    // The checkpoint of a running replicator may have moved on.
    var broken =
        history
            .findGap(state)
            .flatMap(gap ->
                update((stored, _) -> stored.hasPositionOf(state) ? stored.withGap(gap) : null));
    if (broken.isPresent()) {
      replication.gcHold(keyspace).release();
      throw broken.get().cannotResume();
    }
  }

  /// Returns an addition to the error if that fails.
  private String remember(String found) {
    try {
      update((stored, _) -> stored.withDifference(found));
      return "";
    } catch (CairnException e) {
      return ". --status will not show this, since the standby cannot be written: "
          + ErrorLine.of(e);
    }
  }

  /// Borrows the token of the command that has the standby, which may change meanwhile.
  private Optional<ReplicationState> update(Standby.Update update) {
    var site = replication.standby();
    for (int attempt = 1; ; attempt++) {
      var fence = site.fence().read();
      long token = fence.isUnderClusterFence() ? fence.others().getFirst().token() : fence.token();
      try (var client = site.connect(keyspace, token)) {
        return new Standby(client).update(update);
      } catch (RejectedException e) {
        if (attempt == WRITE_ATTEMPTS) {
          throw e;
        }
        Worker.pause(WRITE_PAUSE);
      }
    }
  }
}
