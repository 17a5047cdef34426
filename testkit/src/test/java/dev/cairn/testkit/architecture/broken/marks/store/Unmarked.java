package dev.cairn.testkit.architecture.broken.marks.store;

/// Lies in a package that is not marked.
record Unmarked(int value) {}
