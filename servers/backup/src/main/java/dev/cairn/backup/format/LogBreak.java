package dev.cairn.backup.format;

/// A break in history that the log cannot reproduce, and at which it ends.
///
/// @param ts the checkpoints of earlier flushes are all before the break
/// @param cause for the operator
public record LogBreak(long ts, String cause) {}
