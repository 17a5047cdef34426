/// Fixture for an architecture rule: lacks `@NullMarked`.
@NullUnmarked
package dev.cairn.testkit.architecture.broken.nullness.store;

import org.jspecify.annotations.NullUnmarked;
