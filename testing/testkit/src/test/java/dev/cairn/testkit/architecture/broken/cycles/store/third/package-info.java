/// Fixture for an architecture rule.
@NullMarked
package dev.cairn.testkit.architecture.broken.cycles.store.third;

import org.jspecify.annotations.NullMarked;
