package dev.cairn.mvcc.record;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.error.Invariant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// The holders of a shared lock. Needs format level 2.
///
/// ```
/// record = 'H' shrink-only(1) count compact{n}    each a [Lock] record of kind 'S' or 'L'
/// ```
///
/// @param holders one lock per transaction, oldest first: pessimistic, or lock-only once prewritten
/// @param shrinkOnly whether new holders must wait, so that an exclusive request does not starve
public record SharedLock(List<Lock> holders, boolean shrinkOnly) {
  /// No holders. Never stored.
  public static final SharedLock EMPTY = new SharedLock(List.of(), false);

  public SharedLock {
    holders = List.copyOf(holders);
  }

  /// Adds a holder, or replaces the one of the same transaction.
  public SharedLock with(Lock holder) {
    Invariant.check(canHold(holder), "a holder of a shared lock cannot carry a write");
    var all = new ArrayList<>(without(holder.startTs()).holders);
    all.add(holder);
    all.sort((one, other) -> Long.compareUnsigned(one.startTs(), other.startTs()));
    return new SharedLock(all, shrinkOnly);
  }

  /// Removes a transaction's holder, if any.
  public SharedLock without(long startTs) {
    return retain(holder -> holder.startTs() != startTs);
  }

  /// Keeps the holders that match `filter`.
  public SharedLock retain(Predicate<Lock> filter) {
    return new SharedLock(holders.stream().filter(filter).toList(), shrinkOnly);
  }

  /// The key's lock, which has the start ts of the oldest holder. There must be one.
  public Lock toLock() {
    return Lock.of(Lock.Kind.SHARED, Key.EMPTY, holders.getFirst().startTs()).shared(this).build();
  }

  private static boolean canHold(Lock lock) {
    return lock.isPessimistic() || lock.kind() == Lock.Kind.LOCK;
  }

  void encode(RecordOutput out) {
    out.putByte(shrinkOnly ? 1 : 0).putVarint(holders.size());
    holders.forEach(holder -> out.putCompact(holder.encode()));
  }

  static SharedLock decode(Key key, RecordInput in) {
    byte flag = in.next();
    if (flag != 0 && flag != 1) {
      throw in.unknownTag(flag);
    }
    var holders = new ArrayList<Lock>();
    for (long left = in.varint(); left > 0; left--) {
      byte[] holder = in.compactBytes();
      if (holder.length == 0 || (holder[0] != 'S' && holder[0] != 'L')) {
        throw in.corrupt("has a holder that is neither pessimistic nor lock-only");
      }
      holders.add(Lock.decode(key, holder));
    }
    if (holders.isEmpty()) {
      throw in.corrupt("has no holder");
    }
    if (in.hasMore()) {
      throw in.unknownTag(in.next());
    }
    return new SharedLock(holders, flag == 1);
  }
}
