package dev.cairn.dashboard.history;

/// A Region's leader has reported a new term.
///
/// @param from the store of the previous leader
/// @param to the store of the new leader, which may be the same
record Election(long time, long region, long from, long to) {}
