package dev.cairn.client.txn;

import com.google.protobuf.ByteString;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.client.error.RejectedException;
import dev.cairn.client.routing.CallDeadline;
import dev.cairn.client.routing.KeyCodec;
import dev.cairn.client.routing.Router;
import dev.cairn.client.routing.ScanCursor;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.api.trace.TracerProvider;
import java.time.Duration;
import java.util.Collection;
import java.util.Set;
import kvproto.kvrpcpb.DeleteRangeRequest;

/// Begins transactions on one cluster. Thread-safe.
///
/// ```
/// var transaction = client.begin();
/// var balance = transaction.get(account);
/// transaction.put(account, less(balance));
/// switch (transaction.commit()) { ... }
/// ```
///
/// An operation that times out throws `CairnException`.
public final class TxnClient {
  private final TxnConfig config;
  private final RegionRequestSender sender;
  private final RegionRequestSender snapshotSender;
  private final LockResolver resolver;
  private final HotKeys hotKeys;

  /// Creates a client that shares `router`. Its keys are wire keys.
  public TxnClient(TxnCluster cluster, Router router, KeyCodec codec, TxnConfig config) {
    this(cluster, router, codec, config, TracerProvider.noop().get(""));
  }

  /// The same, with a span for each request, as a child of the caller's span.
  public TxnClient(
      TxnCluster cluster, Router router, KeyCodec codec, TxnConfig config, Tracer tracer) {
    this(new RegionRequestSender(cluster, router, codec, tracer), config);
  }

  private TxnClient(RegionRequestSender sender, TxnConfig config) {
    this(sender, config, new LockResolver(sender), new HotKeys(sender.router().clock()));
  }

  private TxnClient(
      RegionRequestSender sender, TxnConfig config, LockResolver resolver, HotKeys hotKeys) {
    this.config = config;
    this.sender = sender;
    this.snapshotSender = sender.in(TxnAdmission.Mode.SNAPSHOT_READS);
    this.resolver = resolver;
    this.hotKeys = hotKeys;
  }

  /// A copy whose calls are steps of one call, and end by its deadline.
  public TxnClient within(CallDeadline call) {
    return new TxnClient(sender.within(call), config, resolver, hotKeys);
  }

  /// A copy whose requests say that they renew a lease, for which stores reserve a part of each
  /// quota.
  public TxnClient forRenewals() {
    return new TxnClient(sender.in(TxnAdmission.Mode.RENEWALS), config);
  }

  /// Begins a transaction, which sees everything committed before its first read.
  public Transaction begin() {
    return new Transaction(sender, resolver, config, hotKeys, null);
  }

  /// Like [#begin], but its writes commit only if nothing that it has read has changed.
  public Transaction beginSerializable() {
    return new Transaction(sender, resolver, config, hotKeys, new RecordedReads());
  }

  /// For the attempts at one transaction.
  ///
  /// @param caller equal for all transactions of the same code
  public LockEscalation newEscalation(Object caller, CallDeadline deadline) {
    return new LockEscalation(hotKeys, caller, deadline);
  }

  /// Returns a new PD timestamp, greater than that of every earlier commit.
  public long now() {
    return sender.timestamp(sender.deadlineIn(config.timeout()));
  }

  /// Returns a snapshot at `timestamp`, which may be in the past but not in the future.
  public Snapshot at(long timestamp) {
    return new Snapshot(snapshotSender, resolver, config.timeout(), timestamp, Duration.ZERO);
  }

  /// Returns a snapshot of that long before a new PD timestamp.
  public Snapshot ago(Duration age) {
    long timestamp = now() - Timestamps.ofMillis(age.toMillis());
    return new Snapshot(
        snapshotSender,
        resolver,
        config.timeout(),
        timestamp,
        Snapshot.GC_LIFE_TIME_MIN.minus(age));
  }

  /// Returns those of `keys` that were put or deleted after `timestamp`. The caller must hold their
  /// locks, and then check that GC has not passed `timestamp`.
  public Set<ByteString> writtenAfter(long timestamp, Collection<ByteString> keys) {
    return new LaterWrites(sender, timestamp, sender.deadlineIn(config.timeout())).among(keys);
  }

  /// Resolves the locks of finished or expired transactions in the first Region of a range.
  public void resolveLocks(ByteString from, ByteString to) {
    var deadline = sender.deadlineIn(config.timeout());
    var range = new ScanCursor(sender.codec(), from, to, false);
    var high = range.highWithin(sender.locate(range, deadline));
    resolver.resolveInRange(new ScanCursor(sender.codec(), from, high, false), deadline);
  }

  /// Deletes all keys from `from` (inclusive) to `to` (exclusive) with their versions and locks,
  /// Region by Region. Not transactional and irreversible; use it only on ranges no longer in use.
  public void deleteRange(ByteString from, ByteString to) {
    var deadline = sender.deadlineIn(config.timeout());
    var backoff = sender.backoff();
    var range = new ScanCursor(sender.codec(), from, to, false);
    while (!to.isEmpty() && !range.isDone()) {
      var location = sender.locate(range, deadline);
      var response =
          sender
              .sendOnce(
                  location,
                  Rpc.DELETE_RANGE,
                  context ->
                      DeleteRangeRequest.newBuilder()
                          .setContext(context)
                          .setStartKey(range.low())
                          .setEndKey(range.highWithin(location))
                          .build(),
                  deadline)
              .response();
      if (response == null) {
        sender.sleepBeforeRetry(backoff.next(), deadline);
      } else if (response.getError().isEmpty()) {
        range.skipRegion(location);
      } else {
        throw new RejectedException("cannot delete: " + response.getError(), null);
      }
    }
  }
}
