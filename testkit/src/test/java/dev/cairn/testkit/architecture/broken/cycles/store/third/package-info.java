/// Breaks a law.
@NullMarked
package dev.cairn.testkit.architecture.broken.cycles.store.third;

import org.jspecify.annotations.NullMarked;
