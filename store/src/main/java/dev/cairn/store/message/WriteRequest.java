package dev.cairn.store.message;

import dev.cairn.engine.replicated.Stages;
import dev.cairn.engine.replicated.WriteListener;
import org.jspecify.annotations.Nullable;

/// A client's write, checked at the door and encoded there, on the thread on which it came.
///
/// @param version the epoch's version it was accepted under
/// @param readTerm see [dev.cairn.engine.replicated.RegionContext]
/// @param encoded see [dev.cairn.store.command.WriteCodec]
/// @param stages see [dev.cairn.engine.replicated.RegionContext]
/// @param done hears how it ended
@SuppressWarnings("ArrayRecordComponent") // travels once from the door into a log entry
public record WriteRequest(
    long version, long readTerm, byte[] encoded, @Nullable Stages stages, WriteListener done) {}
