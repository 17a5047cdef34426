package dev.cairn.client.txn;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.client.routing.CallDeadline;
import dev.cairn.client.routing.KeyCodec;
import dev.cairn.client.routing.Router;
import dev.cairn.client.routing.ScanCursor;
import io.opentelemetry.api.trace.TracerProvider;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import kvproto.kvrpcpb.LockInfo;
import kvproto.kvrpcpb.Op;
import kvproto.kvrpcpb.ScanLockRequest;
import org.jspecify.annotations.Nullable;

/// Not a public API. Finds the prewritten changes of a keyspace, and commits or rolls back those of
/// transactions that have finished or expired. Thread-safe.
public final class LockSweep {
  private static final int PAGE_LOCKS = 1_024;

  private final RegionRequestSender sender;
  private final LockResolver resolver;
  private final Duration timeout;

  public LockSweep(TxnCluster cluster, Router router, KeyCodec codec, Duration timeout) {
    this.sender = new RegionRequestSender(cluster, router, codec, TracerProvider.noop().get(""));
    this.resolver = new LockResolver(sender);
    this.timeout = timeout;
  }

  /// Passes over all Regions once. Returns a user key that had a prewritten change, which may be
  /// resolved by now; empty if none had.
  public Optional<Key> run() {
    var range = wholeKeyspace();
    var found = new AtomicReference<@Nullable Key>();
    new RegionGroups(sender).forEachPart(range, timeout, part -> sweep(part).ifPresent(found::set));
    return Optional.ofNullable(found.get());
  }

  /// Returns all locks, and resolves none.
  public List<LockInfo> list() {
    var locks = new ArrayList<LockInfo>();
    var range = wholeKeyspace();
    while (!range.isDone()) {
      locks.addAll(nextPage(range, sender.deadlineIn(timeout)));
    }
    return locks;
  }

  private ScanCursor wholeKeyspace() {
    var codec = sender.codec();
    return new ScanCursor(
        codec, codec.toWire(ByteString.EMPTY), codec.upperBoundToWire(ByteString.EMPTY), false);
  }

  private Optional<Key> sweep(ScanCursor range) {
    var codec = sender.codec();
    Optional<Key> found = Optional.empty();
    while (!range.isDone()) {
      var deadline = sender.deadlineIn(timeout);
      var page = new ScanCursor(codec, range.low(), range.high(), false);
      var change =
          nextPage(range, deadline).stream()
              .filter(lock -> lock.getLockType() == Op.Put || lock.getLockType() == Op.Del)
              .findFirst();
      if (change.isPresent()) {
        found = Optional.of(Key.of(codec.toUser(change.get().getKey()).toByteArray()));
        resolver.resolveInRegion(page, deadline);
      }
    }
    return found;
  }

  /// Moves the cursor past the returned locks.
  private List<LockInfo> nextPage(ScanCursor range, CallDeadline deadline) {
    var request =
        ScanLockRequest.newBuilder()
            .setStartKey(range.low())
            .setEndKey(range.high())
            .setMaxVersion(sender.timestamp(deadline))
            .setLimit(PAGE_LOCKS);
    var backoff = sender.backoff();
    while (true) {
      var location = sender.locate(range, deadline);
      var response =
          sender
              .sendOnce(
                  location, Rpc.SCAN_LOCK, context -> request.setContext(context).build(), deadline)
              .response();
      if (response == null) {
        sender.sleepBeforeRetry(backoff.next(), deadline);
        continue;
      }
      if (response.hasError()) {
        throw KeyErrorMapper.toException(response.getError());
      }
      if (response.getLocksCount() < PAGE_LOCKS) {
        range.skipRegion(location);
      } else {
        range.skipThrough(response.getLocks(PAGE_LOCKS - 1).getKey());
      }
      return response.getLocksList();
    }
  }
}
