/// The last 24 hours of the cluster for the dashboard: request rates and latencies, traffic by key
/// range, events and leader recoveries. It is in memory only, and nothing in PD depends on it.
///
/// Every member has a `History`, a bounded set of immutable `HistoryEntry` values. On the leader,
/// `HistoryRecorder` writes it from heartbeats; on a follower, `HistoryCopier` copies the leader's.
/// `HistoryService` runs one or the other on its own thread. `Series`, `HeatMap` and `EventList`
/// answer queries. Times are epoch milliseconds by the leader's wall clock.
@NullMarked
package dev.cairn.dashboard.history;

import org.jspecify.annotations.NullMarked;
