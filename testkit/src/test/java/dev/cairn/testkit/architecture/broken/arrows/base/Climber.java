package dev.cairn.testkit.architecture.broken.arrows.base;

import dev.cairn.testkit.architecture.broken.arrows.raft.Below;

/// Uses a module that base must not know.
record Climber(Below below) {}
