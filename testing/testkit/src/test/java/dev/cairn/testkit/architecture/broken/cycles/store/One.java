package dev.cairn.testkit.architecture.broken.cycles.store;

import dev.cairn.testkit.architecture.broken.cycles.store.second.Two;

/// Uses the second.
public record One(Two two) {}
