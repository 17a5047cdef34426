package dev.cairn.it.combined;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.client.ChangeSet;
import dev.cairn.client.Range;
import dev.cairn.client.Watch;
import dev.cairn.client.WatchOptions;
import dev.cairn.client.error.RejectedException;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Replays a watch of a whole keyspace into a map, and compares that with a scan at its checkpoint.
/// It is closed and resumed at random, and starts again with a snapshot once it has failed.
final class ResumedWatch implements Runnable {
  private static final Duration POLL = Duration.ofMillis(50);
  private static final int STOPPED_STEPS = 3;

  private final SecuredSite cluster;
  private final User user;
  private final BreakHistory breaks;
  private final Follower follower;
  private final Map<String, String> names = new TreeMap<>();
  private @Nullable Watch watch;
  private String source = "";

  /// One whose cause has not been checked yet.
  private @Nullable String failure;

  private long snapshotTs;
  private long checkpoint;
  private boolean hasSnapshot;
  private boolean hasResumed;

  ResumedWatch(SecuredSite cluster, User user, BreakHistory breaks, Follower follower) {
    this.cluster = cluster;
    this.user = user;
    this.breaks = breaks;
    this.follower = follower;
  }

  @Override
  public void run() {
    if (failure != null) {
      boolean isBreak = breaks.assertCause(failure, checkpoint, cluster::gcSafePoint);
      follower.onFailed(failure, checkpoint, isBreak);
      failure = null;
      hasSnapshot = false;
    }
    try {
      follower.steer(watch != null, STOPPED_STEPS, user.random(), this::setRunning);
      if (watch != null) {
        read(watch);
      }
    } catch (RejectedException e) {
      failure = String.valueOf(e.getMessage());
      setRunning(false);
    }
    if (watch != null && hasSnapshot && checkpoint > follower.comparedTs()) {
      compare();
    }
  }

  private void setRunning(boolean runs) {
    if (runs && watch == null) {
      watch = user.client().watch(Range.all(), hasSnapshot ? resume() : startAgain());
      source = watch.source();
    } else if (!runs && watch != null) {
      watch.close();
      watch = null;
    }
  }

  private WatchOptions resume() {
    hasResumed = true;
    return user.random().nextBoolean()
        ? WatchOptions.from(checkpoint)
        : WatchOptions.from(checkpoint, source);
  }

  private WatchOptions startAgain() {
    names.clear();
    hasResumed = false;
    snapshotTs = user.client().txn().timestamp();
    checkpoint = snapshotTs;
    return WatchOptions.from(snapshotTs).withSnapshot();
  }

  private void read(Watch open) {
    for (var set = open.poll(POLL); set.isPresent(); set = open.poll(Duration.ZERO)) {
      apply(set.get());
    }
    open.checkpoint().ifPresent(this::advance);
  }

  private void apply(ChangeSet set) {
    if (!set.isSnapshot()) {
      assertThat(set.timestamp()).as("the commit after a checkpoint").isGreaterThan(checkpoint);
    }
    for (var change : set.changes()) {
      var key = change.keyString();
      names.compute(key, (_, _) -> change.value().map(value -> User.name(key, value)).orElse(null));
    }
    set.checkpoint().ifPresent(this::advance);
  }

  private void advance(long ts) {
    checkpoint = ts;
    hasSnapshot = true;
    assertThat(breaks.findRemoval(snapshotTs, ts))
        .as("a break that the watch has passed between %d and %d%n%s", snapshotTs, ts, breaks)
        .isEmpty();
  }

  private void compare() {
    var scan = User.names(user.client().txn().snapshotAt(checkpoint).scan(Range.all()));
    assertThat(breaks.findDifference(names, scan, checkpoint))
        .as("a difference at %d in the watch from %d%n%s", checkpoint, snapshotTs, breaks)
        .isEmpty();
    follower.onCompared(checkpoint, hasResumed);
  }
}
