/// Concurrency control: latches that serialize commands per key
/// ([dev.cairn.mvcc.concurrency.Latches]), in-memory pessimistic locks
/// ([dev.cairn.mvcc.concurrency.PessimisticLockTable]), lock waits
/// ([dev.cairn.mvcc.concurrency.WaiterManager]) and max_ts sync
/// ([dev.cairn.mvcc.concurrency.MaxTsSync]).
@NullMarked
package dev.cairn.mvcc.concurrency;

import org.jspecify.annotations.NullMarked;
