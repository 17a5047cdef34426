package dev.cairn.client.lock;

import dev.cairn.base.bytes.Printable;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.client.KvReader;
import dev.cairn.client.KvTransaction;
import dev.cairn.client.Transactions;
import dev.cairn.client.typed.Codec;
import dev.cairn.client.typed.Codecs;
import dev.cairn.client.typed.Pair;
import dev.cairn.client.typed.Triple;
import dev.cairn.client.typed.TypedMap;
import java.time.Duration;
import java.util.Optional;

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

  Optional<Holder> holder() {
    var snapshot = transactions.snapshot();
    return liveOwner(snapshot, snapshot.timestamp())
        .map(owner -> new Holder(owner.holder, owner.token));
  }

  /// Returns the token, which is the transaction's start ts: it follows the commits of all earlier
  /// owners. Empty if the lock is held.
  Optional<Long> claim(KvTransaction txn, long claim, String holder, Duration lease) {
    long token = txn.startTimestamp();
    if (liveOwner(txn, token).filter(owner -> owner.claim != claim).isPresent()) {
      return Optional.empty();
    }
    owners.put(txn, name, new Owner(token, claim, holder));
    extend(txn, token, lease);
    return Optional.of(token);
  }

  /// Returns false if the lock has another owner, or none.
  boolean renew(long token, Duration lease) {
    return new Transactions(transactions.context().forRenewals())
        .transact(txn -> {
          boolean isOwner = isOwner(txn, token);
          if (isOwner) {
            extend(txn, token, lease);
          }
          return isOwner;
        });
  }

  /// If this returns true, `txn` can commit only before the next change of the owner.
  boolean guard(KvTransaction txn, long token) {
    var owner = owners.get(txn, name).filter(stored -> stored.token == token);
    owner.ifPresent(unchanged -> owners.put(txn, name, unchanged));
    return owner.isPresent();
  }

  void release(long token) {
    transactions.execute(txn -> {
      if (isOwner(txn, token)) {
        owners.delete(txn, name);
        expiries.delete(txn, name);
      }
    });
  }

  private boolean isOwner(KvTransaction txn, long token) {
    return expiries.get(txn, name).filter(expiry -> expiry.token == token).isPresent();
  }

  private void extend(KvTransaction txn, long token, Duration lease) {
    expiries.put(
        txn,
        name,
        new Expiry(token, Timestamps.physicalMillis(txn.startTimestamp()) + lease.toMillis()));
  }

  private Optional<Owner> liveOwner(KvReader reader, long timestamp) {
    return expiries
        .get(reader, name)
        .filter(expiry -> expiry.millis > Timestamps.physicalMillis(timestamp))
        .flatMap(unused -> owners.get(reader, name));
  }

  @Override
  public String toString() {
    return "lock '" + Printable.of(Codecs.STRING.encode(name)) + "'";
  }
}
