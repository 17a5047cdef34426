/// Fixture for an architecture rule.
@NullMarked
package dev.cairn.testkit.architecture.broken.names.store;

import org.jspecify.annotations.NullMarked;
