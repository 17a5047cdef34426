/// Fixture for an architecture rule.
@NullMarked
package dev.cairn.testkit.architecture.broken.names.store.util;

import org.jspecify.annotations.NullMarked;
