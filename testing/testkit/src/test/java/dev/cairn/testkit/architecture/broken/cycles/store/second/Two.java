package dev.cairn.testkit.architecture.broken.cycles.store.second;

import dev.cairn.testkit.architecture.broken.cycles.store.third.Three;

/// Uses the third.
public record Two(Three three) {}
