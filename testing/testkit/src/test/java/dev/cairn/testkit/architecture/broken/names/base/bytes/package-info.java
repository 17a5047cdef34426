/// Fixture for an architecture rule.
@NullMarked
package dev.cairn.testkit.architecture.broken.names.base.bytes;

import org.jspecify.annotations.NullMarked;
