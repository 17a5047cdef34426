package dev.cairn.store.message;

import dev.cairn.engine.replicated.TimeDetails;
import dev.cairn.engine.replicated.WriteListener;
import org.jspecify.annotations.Nullable;

/// A client's write, validated and encoded on the request thread.
///
/// @param version the epoch version that it was validated against
/// @param readTerm see [dev.cairn.engine.replicated.RegionContext]
/// @param encoded see [dev.cairn.store.command.WriteCodec]
/// @param stages see [dev.cairn.engine.replicated.RegionContext]
/// @param callback receives the outcome
@SuppressWarnings("ArrayRecordComponent") // copied once, into a log entry
public record WriteRequest(
    long version,
    long readTerm,
    byte[] encoded,
    @Nullable TimeDetails stages,
    WriteListener callback) {}
