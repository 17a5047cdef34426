/// Admission control for an overloaded PD. TSO requests, heartbeats and other calls that the
/// cluster depends on are never shed. Queries are rejected by:
///
/// - [dev.cairn.pd.admission.LoopTurn], based on event loop latency,
/// - [dev.cairn.pd.admission.LongQuestions], based on the queueing time of slow queries,
/// - [dev.cairn.pd.admission.MethodLimits], based on configured limits.
@NullMarked
package dev.cairn.pd.admission;

import org.jspecify.annotations.NullMarked;
