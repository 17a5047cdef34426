package dev.cairn.client.lock;

import dev.cairn.base.bytes.Printable;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.client.KvReader;
import dev.cairn.client.KvTransaction;
import dev.cairn.client.Transactions;
import dev.cairn.client.error.InterruptedCallException;
import dev.cairn.client.error.UndeterminedException;
import dev.cairn.client.internal.LeaseExpiry;
import dev.cairn.client.internal.Uninterruptibly;
import dev.cairn.client.saga.internal.IdempotentCommits;
import dev.cairn.client.typed.Codec;
import dev.cairn.client.typed.Codecs;
import dev.cairn.client.typed.Pair;
import dev.cairn.client.typed.Triple;
import dev.cairn.client.typed.TypedMap;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Predicate;

/// The two keys of a held lock. Their values are tuples.
///
/// ```
/// PREFIX "owner/" NAME = (token:long claim:long holder:string)
/// PREFIX "lease/" NAME = (token:long expiresMillis:long)
/// ```
///
/// A guarded transaction writes the first, and a renewal the second, so they do not conflict with
/// each other. A takeover writes both, and so conflicts with either.
final class StoredLock {
  private static final Codec<Owner> OWNER =
      Codecs.tuple(Codecs.LONG, Codecs.LONG, Codecs.STRING)
          .map(
              tuple -> new Owner(tuple.first(), tuple.second(), tuple.third()),
              owner -> new Triple<>(owner.token, owner.claim, owner.holder));
  private static final Codec<Expiry> EXPIRY =
      Codecs.tuple(Codecs.LONG, Codecs.LONG)
          .map(
              tuple -> new Expiry(tuple.first(), tuple.second()),
              expiry -> new Pair<>(expiry.token, expiry.millis));

  private final Transactions transactions;
  private final String name;
  private final TypedMap<String, Owner> owners;
  private final TypedMap<String, Expiry> expiries;

  /// @param claim identifies the acquiring call, which may repeat an undetermined commit
  private record Owner(long token, long claim, String holder) {}

  private record Expiry(long token, long millis) {}

  StoredLock(Transactions transactions, String prefix, String name) {
    this.transactions = transactions;
    this.name = name;
    this.owners = TypedMap.of(prefix + "owner/", Codecs.STRING, OWNER);
    this.expiries = TypedMap.of(prefix + "lease/", Codecs.STRING, EXPIRY);
  }

  Optional<Grant> current() {
    var snapshot = transactions.snapshot();
    return liveExpiry(snapshot, snapshot.timestamp())
        .flatMap(expiry ->
            owners
                .get(snapshot, name)
                .map(owner ->
                    new Grant(
                        new Holder(owner.holder, owner.token),
                        Instant.ofEpochMilli(expiry.millis))));
  }

  /// Runs `body`, which makes a [#claim] with the id that it is given. If an interrupt leaves the
  /// outcome unknown, this releases the lock, since the caller gets no token.
  <T> T acquire(BiFunction<KvTransaction, Long, T> body) {
    long claim = transactions.timestamp();
    try {
      return IdempotentCommits.transact(transactions, txn -> body.apply(txn, claim));
    } catch (UndeterminedException e) {
      if (!Thread.currentThread().isInterrupted()) {
        throw e;
      }
      try {
        withdraw(claim);
      } catch (CairnException failed) {
        e.addSuppressed(failed);
        throw e;
      }
      throw new InterruptedCallException("interrupted while acquiring " + this, e);
    }
  }

  /// The token is the transaction's start ts: it follows the commits of all earlier owners. Empty
  /// if the lock is held.
  Optional<Grant> claim(KvTransaction txn, long claim, String holder, Duration lease) {
    long token = txn.startTimestamp();
    if (isHeldByAnother(txn, claim)) {
      return Optional.empty();
    }
    owners.put(txn, name, new Owner(token, claim, holder));
    return Optional.of(new Grant(new Holder(holder, token), setExpiry(txn, token, lease, 0)));
  }

  /// Returns the new expiry; empty if the lock has another owner, or none.
  Optional<Instant> renew(long token, Duration lease, boolean mayShorten) {
    return new Transactions(transactions.context().forRenewals())
        .transact(txn ->
            ownExpiry(txn, token)
                .map(old -> setExpiry(txn, token, lease, mayShorten ? 0 : old.millis)));
  }

  /// If this returns true, `txn` can commit only before the next change of the owner.
  boolean guard(KvTransaction txn, long token) {
    var owner = owners.get(txn, name).filter(stored -> stored.token == token);
    owner.ifPresent(unchanged -> owners.put(txn, name, unchanged));
    return owner.isPresent();
  }

  void release(long token) {
    deleteIf(txn -> ownExpiry(txn, token).isPresent());
  }

  /// Takes back a [#claim] whose outcome is unknown. Deleting a free lock's keys makes a claim that
  /// is still on its way conflict.
  private void withdraw(long claim) {
    deleteIf(txn -> !isHeldByAnother(txn, claim));
  }

  private boolean isHeldByAnother(KvTransaction txn, long claim) {
    return liveExpiry(txn, txn.startTimestamp())
        .flatMap(unused -> owners.get(txn, name))
        .filter(owner -> owner.claim != claim)
        .isPresent();
  }

  private void deleteIf(Predicate<KvTransaction> condition) {
    Uninterruptibly.run(() ->
        transactions.execute(txn -> {
          if (condition.test(txn)) {
            owners.delete(txn, name);
            expiries.delete(txn, name);
          }
        }));
  }

  private Optional<Expiry> ownExpiry(KvTransaction txn, long token) {
    return expiries.get(txn, name).filter(expiry -> expiry.token == token);
  }

  private Instant setExpiry(KvTransaction txn, long token, Duration lease, long earliestMillis) {
    long millis =
        Math.max(
            earliestMillis, Timestamps.physicalMillis(txn.startTimestamp()) + lease.toMillis());
    expiries.put(txn, name, new Expiry(token, millis));
    return Instant.ofEpochMilli(millis);
  }

  private Optional<Expiry> liveExpiry(KvReader reader, long timestamp) {
    return expiries
        .get(reader, name)
        .filter(expiry -> !LeaseExpiry.hasPassed(transactions.context(), expiry.millis, timestamp));
  }

  @Override
  public String toString() {
    return "lock '" + Printable.of(Codecs.STRING.encode(name)) + "'";
  }
}
