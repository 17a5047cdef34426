package dev.cairn.engine.raftlog;

/// One entry of a group's Raft log.
///
/// The log owns `data` once it is appended; it must not be modified afterwards.
///
/// @param index the log index
/// @param term the term of the leader that proposed it
/// @param kind the type of `data`, defined by the application (0 to 127)
/// @param data the payload
@SuppressWarnings(
    "ArrayRecordComponent") // compared by index and term only; copying each payload would cost
public record LogEntry(long index, long term, byte kind, byte[] data) {}
