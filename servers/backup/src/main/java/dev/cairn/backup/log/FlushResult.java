package dev.cairn.backup.log;

/// The result of a force flush for one task.
///
/// @param error empty on success
public record FlushResult(String task, boolean success, String error) {}
