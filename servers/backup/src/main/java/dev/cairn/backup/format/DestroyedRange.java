package dev.cairn.backup.format;

import dev.cairn.base.bytes.KeyRange;

/// A range that `UnsafeDestroyRange` has removed from one store.
///
/// @param ts a timestamp from between the removal and its acknowledgement
public record DestroyedRange(KeyRange range, long ts) {}
