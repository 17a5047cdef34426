/// Breaks a law.
@NullMarked
package dev.cairn.testkit.architecture.broken.cycles.store.second;

import org.jspecify.annotations.NullMarked;
