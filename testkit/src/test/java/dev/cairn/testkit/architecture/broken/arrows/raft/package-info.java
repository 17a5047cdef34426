/// Breaks a law.
@NullMarked
package dev.cairn.testkit.architecture.broken.arrows.raft;

import org.jspecify.annotations.NullMarked;
