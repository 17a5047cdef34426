/// Fixture for an architecture rule.
@NullMarked
package dev.cairn.testkit.architecture.broken.environment.store;

import org.jspecify.annotations.NullMarked;
