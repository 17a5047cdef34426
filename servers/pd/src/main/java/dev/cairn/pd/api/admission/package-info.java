/// Admission control for an overloaded PD. TSO requests, heartbeats and other calls that the
/// cluster depends on are never shed. Queries are rejected by:
///
/// - [dev.cairn.pd.api.admission.EventLoopLoadShedder], based on event loop latency,
/// - [dev.cairn.pd.api.admission.SlowQueryExecutor], based on the queueing time of slow queries,
/// - [dev.cairn.pd.api.admission.MethodLimitRegistry], based on configured limits.
@NullMarked
package dev.cairn.pd.api.admission;

import org.jspecify.annotations.NullMarked;
