package dev.cairn.pd.schedule.operator;

import java.time.Duration;

/// An operator that has ended.
///
/// @param endedMillis when it ended, by the wall clock
/// @param elapsed how long it ran
public record OperatorRecord(OperatorStatus status, long endedMillis, Duration elapsed) {}
