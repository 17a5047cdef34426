package dev.cairn.client.saga.internal;

import dev.cairn.base.tso.Timestamps;
import dev.cairn.client.KvTransaction;
import dev.cairn.client.Transactions;
import dev.cairn.client.internal.LeaseExpiry;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Keeps runs in Cairn.
///
/// Every transaction reads before it writes, so the client never repeats it with a newer snapshot
/// unchecked. There is no write skew: a takeover writes both the run and its lease, so it conflicts
/// with every write of the old owner.
public final class TxnRunStore implements RunStore {
  private final Transactions txn;
  private final Transactions renewals;
  private final KeySpace<RunRecord> runs;
  private final KeySpace<RunLease> leases;

  /// A store whose keys begin with `prefix`.
  public TxnRunStore(Transactions txn, String prefix) {
    this.txn = txn;
    this.renewals = new Transactions(txn.context().forRenewals());
    this.runs = KeySpace.runs(prefix);
    this.leases = KeySpace.leases(prefix);
  }

  @Override
  public Optional<RunRecord> read(String id) {
    return runs.get(txn.snapshot(), id);
  }

  @Override
  public RunRecord create(RunRecord run, Duration lease) {
    return IdempotentCommits.transact(
        txn,
        transaction ->
            runs.get(transaction, run.id()).orElseGet(() -> claim(transaction, run, lease)));
  }

  @Override
  public Optional<RunRecord> takeOver(RunRecord run, long timestamp, Duration lease) {
    return IdempotentCommits.transact(
        txn,
        transaction ->
            runs.get(transaction, run.id())
                .filter(stored -> stored.startTs() == run.startTs())
                .map(stored ->
                    isAbandoned(transaction, stored, timestamp)
                        ? claim(transaction, stored.withToken(timestamp), lease)
                        : stored));
  }

  private boolean isAbandoned(KvTransaction transaction, RunRecord run, long timestamp) {
    return !run.progress().phase().isFinished()
        && run.token() < timestamp
        && LeaseExpiry.hasPassed(
            txn.context(),
            leases.get(transaction, run.id()).orElse(RunLease.RELEASED).expiresMillis(),
            timestamp);
  }

  private RunRecord claim(KvTransaction transaction, RunRecord run, Duration lease) {
    long expires = Timestamps.physicalMillis(transaction.startTimestamp()) + lease.toMillis();
    runs.put(transaction, run.id(), run);
    leases.put(transaction, run.id(), new RunLease(run.token(), expires));
    return run;
  }

  @Override
  public boolean update(RunRecord next) {
    return IdempotentCommits.transact(txn, transaction -> update(transaction, next));
  }

  private boolean update(KvTransaction transaction, RunRecord next) {
    var stored = runs.get(transaction, next.id()).filter(run -> run.token() == next.token());
    if (stored.isPresent() && !stored.get().equals(next)) {
      runs.put(transaction, next.id(), next);
      if (next.progress().phase().isFinished()) {
        leases.delete(transaction, next.id());
      }
    }
    return stored.isPresent();
  }

  @Override
  public boolean renew(RunRecord run, long expiresMillis) {
    return replaceLease(renewals, run, new RunLease(run.token(), expiresMillis));
  }

  @Override
  public void release(RunRecord run) {
    var unused = replaceLease(txn, run, RunLease.RELEASED);
  }

  private boolean replaceLease(Transactions transactions, RunRecord run, RunLease next) {
    return IdempotentCommits.transact(
        transactions,
        transaction -> {
          boolean isOwner =
              leases.get(transaction, run.id()).orElse(RunLease.RELEASED).token() == run.token();
          if (isOwner) {
            leases.put(transaction, run.id(), next);
          }
          return isOwner;
        });
  }

  @Override
  public List<String> expired(long nowMillis) {
    return leases.find(txn.snapshot(), lease -> lease.isExpired(nowMillis), true);
  }
}
