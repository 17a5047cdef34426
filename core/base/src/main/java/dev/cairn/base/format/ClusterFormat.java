package dev.cairn.base.format;

/// The cluster's format levels. Neither ever decreases.
///
/// @param required members must support it and mark their data directories with it
/// @param active may be used, because all members have done so
public record ClusterFormat(FormatLevel required, FormatLevel active) {}
