package dev.cairn.tools.replicate;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.error.CairnException;
import dev.cairn.client.CairnClient;
import dev.cairn.client.Range;
import dev.cairn.client.Watch;
import dev.cairn.client.WatchOptions;
import dev.cairn.client.error.ConflictException;
import dev.cairn.client.error.RejectedException;
import dev.cairn.client.error.UnavailableException;
import dev.cairn.client.error.UndeterminedException;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.net.placement.FeedTotals;
import dev.cairn.tools.io.ErrorLine;
import dev.cairn.tools.transfer.ServiceSafePoint;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Copies a primary's transactional keys to a [Standby], and then its changes.
///
/// The watch runs during the first copy too, and each part is read at its current checkpoint. So no
/// changes pile up, and GC is held for seconds, however long the copy takes.
public final class Replicator {
  private static final int BATCH_KEYS = 4_096;
  private static final int BATCH_BYTES = 2 << 20;
  private static final Duration WAIT = Duration.ofSeconds(1);
  private static final long REPORT_NANOS = 5_000_000_000L;

  private final Primary primary;
  private final Standby standby;
  private final long bufferBytes;
  private final Consumer<String> reports;
  private final Map<Key, Optional<byte[]>> batch = new HashMap<>();
  private long batchBytes;
  private long reportDueNanos = System.nanoTime();
  private @Nullable ReplicationState held;

  /// The cluster that is copied.
  ///
  /// @param keyspace null for API V1
  /// @param gcTtl for how long after the last progress its GC is held
  public record Primary(
      CairnClient client,
      ClusterConnection connection,
      @Nullable String keyspace,
      Duration gcTtl) {}

  public Replicator(Primary primary, Standby standby, long bufferBytes, Consumer<String> reports) {
    this.primary = primary;
    this.standby = standby;
    this.bufferBytes = bufferBytes;
    this.reports = reports;
    if (Standby.identity(primary.client).equals(Standby.identity(standby.client()))) {
      throw new RejectedException("--from and --to are the same cluster and keyspace", null);
    }
  }

  /// Starts or resumes, and returns once the standby has been cut over.
  public void run() {
    var first =
        new ReplicationState(
            Standby.identity(primary.client), primary.client.txn().timestamp(), Key.EMPTY, false);
    hold(checkPrimary(standby.begin(first)));
    runUntil(Long.MAX_VALUE);
    release();
  }

  /// Copies everything that the primary has committed so far, and then cuts over.
  public ReplicationState cutOver(boolean verifies) {
    checkPrimary(standby.state());
    runUntil(primary.client.txn().timestamp());
    if (verifies) {
      reports.accept("comparing the clusters");
      verify();
    }
    var last = standby.cutOver();
    release();
    return last;
  }

  /// Compares all keys, and returns their number. Throws [RejectedException] if one differs.
  public long verify() {
    checkPrimary(standby.state());
    return new Verification(primary.client, standby).run();
  }

  private ReplicationState checkPrimary(ReplicationState state) {
    var actual = Standby.identity(primary.client);
    if (!state.primary().equals(actual)) {
      throw new RejectedException(
          "the standby follows cluster " + state.primary() + ", but --from is " + actual, null);
    }
    if (state.hasGap()) {
      throw new RejectedException(
          "the standby has missed a change outside transactions; start again with an empty one",
          null);
    }
    return state;
  }

  private void runUntil(long timestamp) {
    while (true) {
      try {
        var state = standby.find();
        if (state.isEmpty() || state.get().hasReached(timestamp)) {
          return;
        }
        follow(checkPrimary(state.get()), timestamp);
      } catch (UnavailableException | UndeterminedException | ConflictException e) {
        pauseAfter(e);
      }
    }
  }

  /// Also returns if someone else has changed the state.
  private void follow(ReplicationState start, long timestamp) {
    var state = start;
    try (var watch =
        primary.client.watch(
            Range.all(), WatchOptions.from(start.checkpoint()).withBufferBytes(bufferBytes))) {
      while (!state.hasReached(timestamp)) {
        var next = fillBatch(watch, state);
        if (!standby.advance(state, next, batch)) {
          return;
        }
        boolean endsCopy = state.nextKey() != null && next.nextKey() == null;
        state = next;
        if (endsCopy || System.nanoTime() - reportDueNanos >= 0) {
          reportDueNanos = System.nanoTime() + REPORT_NANOS;
          reports.accept(
              state.describeWithLag()
                  + watch.obstacle().map(why -> "; waiting: " + why).orElse(""));
          hold(state);
        }
      }
    } catch (RejectedException e) {
      // A resumed watch would not learn of this gap again.
      if (String.valueOf(e.getMessage()).endsWith("start again with a snapshot")) {
        recordGap();
        release();
      }
      throw e;
    }
  }

  private void recordGap() {
    while (true) {
      try {
        standby.recordGap();
        return;
      } catch (UnavailableException | UndeterminedException | ConflictException e) {
        pauseAfter(e);
      }
    }
  }

  private void pauseAfter(CairnException failure) {
    reports.accept("retrying: " + ErrorLine.of(failure));
    standby.client().txn().context().cluster().pause(WAIT);
  }

  /// Takes whole transactions, and in the room that they leave the next part of the first copy.
  private ReplicationState fillBatch(Watch watch, ReplicationState state) {
    batch.clear();
    batchBytes = 0;
    var nextKey = state.nextKey();
    var set = watch.poll(nextKey == null ? WAIT : Duration.ZERO);
    for (int sets = 1; set.isPresent(); sets++) {
      for (var change : set.get().changes()) {
        var key = Key.of(change.key());
        if (state.isCopied(key)) {
          batch.put(key, change.value());
          batchBytes += change.size();
        }
      }
      set = isFull() || sets == BATCH_KEYS ? Optional.empty() : watch.poll(Duration.ZERO);
    }
    long checkpoint = watch.checkpoint().orElseThrow();
    return new ReplicationState(
        state.primary(), checkpoint, nextKey == null ? null : copy(nextKey, checkpoint), false);
  }

  /// Returns the first key that did not fit, or null.
  private @Nullable Key copy(Key from, long timestamp) {
    for (var pair : primary.client.txn().snapshotAt(timestamp).scan(Range.from(from.bytes()))) {
      var key = Key.of(pair.key());
      if (isFull()) {
        return key;
      }
      byte[] value = pair.value();
      batch.put(key, Optional.of(value));
      batchBytes += (long) key.length() + value.length;
    }
    return null;
  }

  private boolean isFull() {
    return batch.size() >= BATCH_KEYS || batchBytes >= BATCH_BYTES;
  }

  /// Only progress renews the hold, so a replicator that is stuck does not keep it.
  private void hold(ReplicationState state) {
    if (state.equals(held)) {
      return;
    }
    try {
      setSafePoint(state.checkpoint(), primary.gcTtl);
      held = state;
    } catch (CairnException e) {
      reports.accept(
          "cannot hold the primary's GC, so replication fails if GC passes it: " + ErrorLine.of(e));
    }
  }

  private void release() {
    try {
      setSafePoint(0, Duration.ZERO);
    } catch (CairnException e) {
      reports.accept(
          "cannot release the primary's GC; the hold expires by itself: " + ErrorLine.of(e));
    }
  }

  private void setSafePoint(long timestamp, Duration ttl) {
    ServiceSafePoint.update(
        primary.connection,
        primary.keyspace,
        ByteString.copyFromUtf8(FeedTotals.REPLICATION_PREFIX + Standby.identity(standby.client())),
        timestamp,
        ttl);
  }
}
