package dev.cairn.multiraft.transport;

import java.nio.file.Path;

/// The files of a snapshot to send.
///
/// @param directory holds the files, named by [ReceivedSnapshot#fileIn]
/// @param header describes the files to the receiving state machine; opaque to the transport
@SuppressWarnings("ArrayRecordComponent") // passed on once, never compared
public record OutgoingSnapshot(Path directory, int fileCount, byte[] header) {}
