package dev.cairn.tools.replicate;

import java.util.List;

/// A finished cut-over.
///
/// @param summary describes the standby's data, in one line for each keyspace
/// @param warnings what the operator still has to know or do
public record CutOverResult(List<String> summary, List<String> warnings) {}
