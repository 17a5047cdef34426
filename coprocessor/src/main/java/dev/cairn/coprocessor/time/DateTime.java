package dev.cairn.coprocessor.time;

/// A DATE, DATETIME or TIMESTAMP value, whose month and day may be zero.
///
/// @param bits the fields, the type and the number of fractional digits, laid out as in a chunk
public record DateTime(long bits) {}
