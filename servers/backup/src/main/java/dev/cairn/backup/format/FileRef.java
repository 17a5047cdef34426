package dev.cairn.backup.format;

/// A data file as a manifest lists it.
///
/// @param size in bytes, before encryption
/// @param checksum the CRC-32C in its envelope
/// @param dataBytes the bytes of its keys and values
/// @param hasRangeDeletions whether any record deletes a range
public record FileRef(
    String name,
    long size,
    int checksum,
    long records,
    long dataBytes,
    boolean hasRangeDeletions) {}
