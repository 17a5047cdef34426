/// Fixture for an architecture rule.
@NullMarked
package dev.cairn.testkit.architecture.broken.features.server.raw;

import org.jspecify.annotations.NullMarked;
