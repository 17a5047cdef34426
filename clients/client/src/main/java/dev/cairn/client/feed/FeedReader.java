package dev.cairn.client.feed;

import dev.cairn.base.error.CairnException;
import dev.cairn.client.error.RejectedException;
import dev.cairn.client.internal.TempFiles;
import dev.cairn.client.internal.TxnContext;
import dev.cairn.client.routing.ScanCursor;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import kvproto.cdcpb.Event.Row;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Returns the commits in a range in order, once the stores have resolved them. Not thread-safe.
public final class FeedReader {
  private static final Logger log = LoggerFactory.getLogger(FeedReader.class);
  private static final long STUCK_NANOS = 2_000_000_000L;
  private static final long WARNING_NANOS = 30_000_000_000L;
  private static final int RESOLVED_PARTS_MAX = 16;

  private final TxnContext context;
  private final FeedTransport transport;
  private final TempFiles files;
  private final ScanCursor range;
  private final long bufferBytes;
  private final boolean isOwnCheckpoint;
  private final AtomicBoolean isResolvingLocks = new AtomicBoolean();
  private CommitSorter sorter;
  private RangeFeed feed;
  private long checkpoint;
  private long passStart;
  private long stuckNanos;
  private long receivedNanos;

  /// @param isOwnCheckpoint whether `checkpoint` is known to be of this cluster and keyspace
  public FeedReader(
      TxnContext context,
      FeedTransport transport,
      TempFiles files,
      ScanCursor range,
      long checkpoint,
      boolean isOwnCheckpoint,
      long bufferBytes) {
    this.isOwnCheckpoint = isOwnCheckpoint;
    this.context = context;
    this.transport = transport;
    this.files = files;
    this.range = range;
    this.checkpoint = checkpoint;
    this.bufferBytes = bufferBytes;
    this.passStart = checkpoint;
    this.receivedNanos = context.router().clock().monotonicNanos();
    this.sorter = new CommitSorter(bufferBytes, files);
    this.feed = new RangeFeed(context, transport, sorter, range, checkpoint, isOwnCheckpoint);
  }

  /// All commits up to it have been returned.
  public long checkpoint() {
    return checkpoint;
  }

  /// Why the checkpoint does not advance, if it has not for a few seconds.
  public Optional<String> obstacle() {
    return stuckNanos < STUCK_NANOS ? Optional.empty() : Optional.of(feed.obstacle());
  }

  /// The next rows of one commit ts, in key order and up to `limitBytes`; none if more has to be
  /// [received][#receive]. The checkpoint reaches that commit ts with its last row.
  public List<Row> next(long limitBytes) {
    long complete = Math.min(feed.resolvedTs(), sorter.horizon());
    var rows = sorter.poll(complete, limitBytes);
    long reached = rows.isEmpty() ? complete : rows.get(0).getCommitTs();
    if (sorter.oldestCommitTs() == reached) {
      return rows;
    }
    if (reached > checkpoint) {
      checkpoint = reached;
      stuckNanos = 0;
    }
    return rows;
  }

  /// Handles one message, after [#next] has returned none. Returns false if none came in time.
  public boolean receive(Duration timeout) {
    // While the resolved ts waits for a transaction whose prewrites did not fit, another pass would
    // drop them again. Once it has committed, its rows can go to files.
    if (checkpoint >= sorter.horizon() && feed.resolvedTs() > checkpoint) {
      startNextPass();
    }
    var clock = context.router().clock();
    long start = clock.monotonicNanos();
    boolean hasReceived = feed.step(timeout);
    long before = stuckNanos;

    // A consumer's pauses count, but one long pause is no sign of trouble.
    stuckNanos += Math.min(STUCK_NANOS / 2, start - receivedNanos);
    receivedNanos = clock.monotonicNanos();
    stuckNanos += receivedNanos - start;
    if (stuckNanos / STUCK_NANOS > before / STUCK_NANOS) {
      resolveLocks();
    }
    if (stuckNanos / WARNING_NANOS > before / WARNING_NANOS) {
      log.warn("a watch is not advancing and keeps trying: {}", feed.obstacle());
    }
    return hasReceived;
  }

  private void startNextPass() {
    var failure = sorter.spillFailure();
    if (failure != null && checkpoint == passStart) {
      throw new RejectedException(
          "the transactions right after checkpoint %d fit neither in the watch's buffer of %d bytes nor in temporary files (%s); resume with a larger buffer, or make room in java.io.tmpdir"
              .formatted(checkpoint, bufferBytes, failure),
          failure);
    }
    if (failure != null) {
      log.warn(
          "a watch cannot write temporary files, so it reads its backlog in several passes: {}; make room in java.io.tmpdir, or enlarge its buffer",
          failure.toString());
    }
    feed.cancel();
    passStart = checkpoint;
    sorter.close();
    sorter = new CommitSorter(bufferBytes, files);
    feed = new RangeFeed(context, transport, sorter, range, checkpoint, isOwnCheckpoint);
  }

  /// The locks of a client that has died stay until someone resolves them.
  private void resolveLocks() {
    var parts = feed.slowestParts(RESOLVED_PARTS_MAX);
    context
        .cluster()
        .later(() -> {
          if (!isResolvingLocks.compareAndSet(false, true)) {
            return;
          }
          try {
            parts.forEach(part -> context.client().resolveLocks(part.low(), part.high()));
          } catch (CairnException e) {
            log.debug("a watch cannot resolve a lock", e);
          } finally {
            isResolvingLocks.set(false);
          }
        });
  }
}
