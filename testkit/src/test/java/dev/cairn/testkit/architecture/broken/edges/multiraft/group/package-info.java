/// Breaks a law.
@NullMarked
package dev.cairn.testkit.architecture.broken.edges.multiraft.group;

import org.jspecify.annotations.NullMarked;
