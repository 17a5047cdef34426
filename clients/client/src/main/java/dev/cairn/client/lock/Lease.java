package dev.cairn.client.lock;

import dev.cairn.base.error.CairnException;
import dev.cairn.client.KvTransaction;
import dev.cairn.client.Transactions;
import dev.cairn.client.internal.RepeatedTask;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A held lock. It is renewed in the background until it is closed or lost, and then never returns.
/// Thread-safe.
///
/// A process can pause right after any check of [#isHeld]. So write to Cairn with [#transact], and
/// give other systems the [#fencingToken].
public final class Lease implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Lease.class);

  private static final Duration RELEASE_DELAY = Duration.ofMillis(20);

  /// The final value of `expiresNanos`.
  private static final long ENDED = Long.MIN_VALUE;

  private final Transactions transactions;
  private final StoredLock lock;
  private final long token;
  private final Duration length;
  private final RepeatedTask renewal;
  private final CompletableFuture<Lease> ended = new CompletableFuture<>();
  private final AtomicBoolean isClosed = new AtomicBoolean();
  private final Set<KvTransaction> guarded = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean isNotifying = new AtomicBoolean();

  /// No monitor guards it, because a renewal could queue there behind a virtual thread that has no
  /// carrier.
  private final AtomicLong expiresNanos;

  private volatile boolean hasNotified;

  /// @param startNanos a time before the acquiring transaction began
  Lease(Transactions transactions, StoredLock lock, long token, Duration length, long startNanos) {
    this.transactions = transactions;
    this.lock = lock;
    this.token = token;
    this.length = length;
    this.expiresNanos = new AtomicLong(startNanos + length.toNanos());
    this.renewal =
        RepeatedTask.renewal(
            transactions.context(), "renewing " + lock, length.dividedBy(4), this::renew);
  }

  void start() {
    renewal.startAfter(remaining().dividedBy(4));
    var cancel = transactions.context().calls().onClose(this::end);
    var unused = ended.thenRun(cancel);
    endOnExpiry();
  }

  /// A number that is greater than that of every earlier holder of this lock.
  public long fencingToken() {
    return token;
  }

  /// Whether it is still valid by this machine's clock.
  public boolean isHeld() {
    return !remaining().isZero();
  }

  /// Completes with this lease when it is lost or closed, or its client closes. It does so also
  /// while the application keeps all virtual threads busy.
  public CompletableFuture<Lease> whenEnded() {
    return ended.copy();
  }

  /// Makes `txn` conflict with a takeover, so that it cannot commit after one. If the lease has
  /// ended, this rolls `txn` back and throws [LockLostException]. Acquire the lock before the first
  /// read of `txn`.
  public void guard(KvTransaction txn) {
    if (txn.startTimestamp() < token) {
      txn.rollback();
      throw new IllegalStateException(
          "the transaction has read data from before " + lock + " was acquired");
    }
    if (!isHeld() || !lock.guard(txn, token)) {
      txn.rollback();
      end();
      throw new LockLostException("the lease of " + lock + " has ended");
    }
    guarded.removeIf(KvTransaction::isFinished);
    guarded.add(txn);
  }

  /// Like [Transactions#transact], with [#guard].
  public <T extends @Nullable Object> T transact(Function<KvTransaction, T> body) {
    return transactions.transact(txn -> {
      guard(txn);
      return body.apply(txn);
    });
  }

  /// Like [#transact], for a body without a result.
  public void execute(Consumer<KvTransaction> body) {
    transactions.execute(txn -> {
      guard(txn);
      body.accept(txn);
    });
  }

  /// Releases the lock, but not before its guarded transactions have finished. If the cluster
  /// cannot be reached, the lock expires instead.
  @Override
  public void close() {
    if (isClosed.getAndSet(true)) {
      return;
    }
    end();
    release(nowNanos() + length.toNanos());
  }

  private void release(long deadlineNanos) {
    if (!guarded.stream().allMatch(KvTransaction::isFinished)) {
      if (nowNanos() - deadlineNanos < 0) {
        transactions.context().cluster().schedule(RELEASE_DELAY, () -> release(deadlineNanos));
      }
      return;
    }
    try {
      lock.release(token);
    } catch (CairnException | IllegalStateException e) {
      log.warn("cannot release {}, which expires instead: {}", lock, e.getMessage());
    }
  }

  private void renew() {
    long startNanos = nowNanos();
    if (isHeld() && lock.renew(token, length, /* mayShorten= */ false).isPresent()) {
      extendFrom(startNanos);
    } else {
      expiresNanos.set(ENDED);
      renewal.stop();
      transactions.context().cluster().scheduleCallback(Duration.ZERO, this::end);
    }
  }

  private void extendFrom(long startNanos) {
    expiresNanos.updateAndGet(
        expires -> isOver(expires, nowNanos()) ? ENDED : startNanos + length.toNanos());
  }

  /// Has its own timer, since a renewal can wait for longer than the lease lasts.
  private void endOnExpiry() {
    var remaining = remaining();
    if (remaining.isZero()) {
      end();
    } else {
      transactions.context().cluster().scheduleCallback(remaining, this::endOnExpiry);
    }
  }

  private void end() {
    expiresNanos.set(ENDED);
    if (isNotifying.getAndSet(true)) {
      return;
    }
    renewal.stop();
    ended.complete(this);
    hasNotified = true;
  }

  /// Whether it has ended, and the callbacks of [#whenEnded] have returned.
  boolean hasNotified() {
    return hasNotified;
  }

  /// Records an expiry, so that a renewal in progress cannot undo it.
  private Duration remaining() {
    long now = nowNanos();
    long expires = expiresNanos.updateAndGet(current -> isOver(current, now) ? ENDED : current);
    return expires == ENDED ? Duration.ZERO : Duration.ofNanos(expires - now);
  }

  private static boolean isOver(long expires, long now) {
    return expires == ENDED || expires - now <= 0;
  }

  private long nowNanos() {
    return transactions.context().router().clock().monotonicNanos();
  }
}
