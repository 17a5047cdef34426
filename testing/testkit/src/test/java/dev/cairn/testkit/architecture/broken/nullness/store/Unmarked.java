package dev.cairn.testkit.architecture.broken.nullness.store;

/// Is in a package without `@NullMarked`.
record Unmarked(int value) {}
