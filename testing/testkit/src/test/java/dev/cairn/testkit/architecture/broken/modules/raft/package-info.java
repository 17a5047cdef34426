/// Fixture for an architecture rule.
@NullMarked
package dev.cairn.testkit.architecture.broken.modules.raft;

import org.jspecify.annotations.NullMarked;
