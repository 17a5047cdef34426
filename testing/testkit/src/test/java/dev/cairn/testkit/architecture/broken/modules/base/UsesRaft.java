package dev.cairn.testkit.architecture.broken.modules.base;

import dev.cairn.testkit.architecture.broken.modules.raft.RaftType;

/// Uses a module that `base` must not depend on.
record UsesRaft(RaftType below) {}
