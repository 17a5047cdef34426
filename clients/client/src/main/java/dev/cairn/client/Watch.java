package dev.cairn.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cairn.base.bytes.Printable;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.client.error.RejectedException;
import dev.cairn.client.error.UnavailableException;
import dev.cairn.client.feed.FeedGapException;
import dev.cairn.client.feed.FeedReader;
import dev.cairn.client.feed.FeedTransport;
import dev.cairn.client.internal.SystemTempFiles;
import dev.cairn.client.internal.TempFiles;
import dev.cairn.client.internal.TxnContext;
import java.nio.BufferOverflowException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Flow;
import org.jspecify.annotations.Nullable;

/// The committed changes of a range of transactional keys, in commit order and each once.
///
/// ```
/// try (var watch = client.watch(Range.prefix("user/"))) {
///   watch.forEachRemaining(set -> System.out.println(set.changes()));
/// }
/// ```
///
/// It follows splits, merges and failovers, and waits for as long as the cluster is unavailable. If
/// it cannot continue without a gap, as when GC has passed its checkpoint, it throws
/// [RejectedException] from then on. For one thread at a time, except for [#close].
public final class Watch implements Iterator<ChangeSet>, AutoCloseable {
  private static final Duration STEP = Duration.ofMillis(500);
  private static final long PROGRESS_INTERVAL = Timestamps.ofMillis(1_000);
  private static final int PAGE_KEYS = 1_024;
  private static final int PAGE_BYTES = 1 << 20;
  private static final int PART_BYTES = 4 << 20;

  /// How many messages that have already arrived are still handled after a timeout.
  private static final int LATE_MESSAGES_MAX = 256;

  private final TxnContext context;
  private final FeedTransport transport;
  private final TempFiles files;
  private final FeedReader reader;
  private final WatchOptions options;
  private final WatchPublisher publisher = new WatchPublisher(this);
  private final List<Change> page = new ArrayList<>();
  private @Nullable Iterator<KeyValue> snapshot;
  private @Nullable ChangeSet peeked;
  private @Nullable RejectedException failure;
  private @Nullable String snapshotError;
  private OptionalLong checkpoint;
  private long reportedTs;
  private volatile boolean isClosed;

  /// Not a public API. Applications use [CairnClient#watch(Range, WatchOptions)].
  public Watch(
      Transactions transactions, FeedTransport transport, Range range, WatchOptions options) {
    this(transactions, transport, new SystemTempFiles(), range, options);
  }

  /// Not a public API.
  public Watch(
      Transactions transactions,
      FeedTransport transport,
      TempFiles files,
      Range range,
      WatchOptions options) {
    this.context = transactions.context();
    var keys = range.cursor(context.codec(), false);
    if (keys.isDone()) {
      throw new IllegalArgumentException("the range " + range + " is empty");
    }
    if (options.source != null && !options.source.equals(context.codec().source())) {
      throw FeedGapException.rejection(
          "cannot watch: the checkpoint is of %s, but this cluster and keyspace is %s"
              .formatted(Printable.of(options.source.getBytes(UTF_8)), context.codec().source()));
    }
    boolean isOwn = options.checkpoint == 0 || options.hasSnapshot || options.source != null;
    var start =
        options.checkpoint == 0
            ? transactions.snapshot()
            : transactions.snapshotAt(options.checkpoint);
    this.transport = transport;
    this.files = files;
    this.reader =
        new FeedReader(
            context, transport, files, keys, start.timestamp(), isOwn, options.bufferBytes);
    this.options = options;
    if (options.checkpoint == 0 && !options.hasSnapshot) {
      skipToNow(transactions);
    }
    this.reportedTs = reader.checkpoint();
    this.snapshot = options.hasSnapshot ? start.scan(range).iterator() : null;
    this.checkpoint = options.hasSnapshot ? OptionalLong.empty() : OptionalLong.of(reportedTs);
  }

  /// A refusal is thrown by the first read, as for any other watch.
  private void skipToNow(Transactions transactions) {
    try {
      reader.skipToNow(transactions::timestamp);
    } catch (RejectedException e) {
      failure = e;
      transport.close();
      files.close();
    } catch (CairnException | IllegalStateException e) {
      close();
      throw e;
    }
  }

  /// Waits for the next set. Returns false once the watch is closed.
  @Override
  public boolean hasNext() {
    while (peeked == null && !isClosed) {
      peeked = read(STEP);
    }
    return peeked != null;
  }

  @Override
  public ChangeSet next() {
    if (!hasNext()) {
      throw new NoSuchElementException("the watch is closed");
    }
    return poll(Duration.ZERO).orElseThrow();
  }

  /// The next set; empty after `timeout` or once the watch is closed. A request to PD or for the
  /// snapshot can take longer.
  public Optional<ChangeSet> poll(Duration timeout) {
    var set = peeked != null ? peeked : read(timeout);
    peeked = null;
    checkpoint = snapshot == null ? OptionalLong.of(reader.checkpoint()) : OptionalLong.empty();
    return Optional.ofNullable(set);
  }

  /// A watch from here returns exactly the sets that this one has not. It also advances in a
  /// [#poll] without a result. Empty until the snapshot has been returned.
  public OptionalLong checkpoint() {
    return checkpoint;
  }

  /// Names the cluster and keyspace. Save it with the checkpoint, and resume with
  /// [WatchOptions#from(long, String)].
  public String source() {
    return context.codec().source();
  }

  /// Why the checkpoint does not advance, if it has not for a few seconds.
  public Optional<String> obstacle() {
    return snapshot == null ? reader.obstacle() : Optional.ofNullable(snapshotError);
  }

  /// The remaining sets, for one subscriber, which is called on a thread of its own. Do not read
  /// the watch besides. Cancelling the subscription closes the watch, and closing the watch
  /// completes it.
  public Flow.Publisher<ChangeSet> publisher() {
    return publisher;
  }

  private @Nullable ChangeSet read(Duration timeout) {
    if (failure != null) {
      throw failure;
    }
    var deadline = context.router().deadlineIn(timeout);
    try {
      boolean mayHaveMore = true;
      for (int late = 0; isOpen(); late += deadline.expired() ? 1 : 0) {
        var set = snapshot == null ? nextCommit() : nextPage(snapshot);
        if (set != null || (deadline.expired() && (!mayHaveMore || late > LATE_MESSAGES_MAX))) {
          return set;
        }
        mayHaveMore = snapshot == null && reader.receive(deadline.remainingAtMost(STEP));
      }
      return null;
    } catch (RejectedException e) {
      if (isClosed) {
        // Another thread has closed the files.
        return null;
      }
      failure = e;
      transport.close();
      files.close();
      throw e;
    }
  }

  /// Throws [IllegalStateException] if only the client is closed.
  boolean isOpen() {
    if (!isClosed) {
      context.calls().checkOpen();
    }
    return !isClosed;
  }

  private @Nullable ChangeSet nextCommit() {
    var rows =
        reader.next(
            options.splitsCommits
                ? Math.min(PART_BYTES, options.bufferBytes)
                : options.bufferBytes);
    if (rows.isEmpty()
        && (!options.reportsProgress || reader.checkpoint() - reportedTs < PROGRESS_INTERVAL)) {
      return null;
    }
    reportedTs = rows.isEmpty() ? reader.checkpoint() : rows.get(0).getCommitTs();
    boolean isComplete = reportedTs == reader.checkpoint();
    if (!isComplete && !options.splitsCommits) {
      throw new RejectedException(
          "the transactions right after checkpoint %d do not fit in the watch's buffer of %d bytes; resume with a larger buffer, or with withLargeCommitsInParts"
              .formatted(reader.checkpoint(), options.bufferBytes),
          new BufferOverflowException());
    }
    return new ChangeSet(
        rows.stream().map(row -> new Change(row, context.codec())).toList(),
        reportedTs,
        isComplete ? ChangeSet.Kind.COMMIT : ChangeSet.Kind.COMMIT_PART);
  }

  private @Nullable ChangeSet nextPage(Iterator<KeyValue> pairs) {
    try {
      for (long bytes = 0; bytes < PAGE_BYTES && page.size() < PAGE_KEYS && pairs.hasNext(); ) {
        var change = new Change(pairs.next());
        page.add(change);
        bytes += change.size();
      }
      snapshot = pairs.hasNext() ? pairs : null;
    } catch (UnavailableException e) {
      snapshotError = e.getMessage();
      context.cluster().pause(STEP);
      return null;
    }
    var set =
        new ChangeSet(
            page, reportedTs, snapshot == null ? ChangeSet.Kind.LAST_PAGE : ChangeSet.Kind.PAGE);
    page.clear();
    snapshotError = null;
    return set;
  }

  /// Ends the subscriptions, and wakes a thread that waits for a set. Any thread.
  @Override
  public void close() {
    isClosed = true;
    transport.close();
    files.close();
  }
}
