package dev.cairn.pd.schedule.operator;

import java.time.Duration;

/// How far a running operator has come.
///
/// @param elapsed the time since it started
public record OperatorProgress(Operator operator, int stepsDone, Duration elapsed) {}
