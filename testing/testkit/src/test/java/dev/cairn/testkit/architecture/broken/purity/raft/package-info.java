/// Fixture for an architecture rule.
@NullMarked
package dev.cairn.testkit.architecture.broken.purity.raft;

import org.jspecify.annotations.NullMarked;
