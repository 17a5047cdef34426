/// Concurrency control: latches that serialize commands per key ([dev.cairn.mvcc.flow.Latches]),
/// in-memory pessimistic locks ([dev.cairn.mvcc.flow.PessimisticLockTable]), lock waits
/// ([dev.cairn.mvcc.flow.WaiterManager]) and max_ts sync ([dev.cairn.mvcc.flow.MaxTsSync]).
@NullMarked
package dev.cairn.mvcc.flow;

import org.jspecify.annotations.NullMarked;
