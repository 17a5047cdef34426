package dev.cairn.client.txn;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.client.routing.KeyCodec;
import dev.cairn.client.routing.Router;
import dev.cairn.client.routing.ScanCursor;
import dev.cairn.rpc.txn.TxnStatus;
import io.opentelemetry.api.trace.TracerProvider;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import kvproto.kvrpcpb.LockInfo;
import org.jspecify.annotations.Nullable;

/// Finds the prewritten changes of a keyspace, and commits or rolls back those of transactions that
/// have finished or expired. Thread-safe.
public final class LockSweep {
  /// Small, because many parts are scanned at once.
  private static final int PAGE_LOCKS = 128;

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
    var scanner = new LockScanner(sender, wholeKeyspace(), PAGE_LOCKS);
    while (!scanner.isDone()) {
      var deadline = sender.deadlineIn(timeout);
      locks.addAll(scanner.next(sender.timestamp(deadline), deadline));
    }
    return locks;
  }

  private ScanCursor wholeKeyspace() {
    var codec = sender.codec();
    return new ScanCursor(
        codec, codec.toWire(ByteString.EMPTY), codec.upperBoundToWire(ByteString.EMPTY), false);
  }

  private Optional<Key> sweep(ScanCursor range) {
    var scanner = new LockScanner(sender, range, PAGE_LOCKS);
    var running = new HashSet<Long>();
    Optional<Key> found = Optional.empty();
    while (!scanner.isDone()) {
      var deadline = sender.deadlineIn(timeout);
      var changes = LockScanner.changes(scanner.next(sender.timestamp(deadline), deadline));
      if (!changes.isEmpty()) {
        found = Optional.of(Key.of(sender.codec().toUser(changes.get(0).getKey()).toByteArray()));
      }
      for (var txn : TxnLocks.byTransaction(changes)) {
        if (!running.contains(txn.startTs())
            && resolver.resolve(txn, true, deadline) instanceof TxnStatus.Alive) {
          running.add(txn.startTs());
        }
      }
    }
    return found;
  }
}
