/// Fixture for an architecture rule.
@NullMarked
package dev.cairn.testkit.architecture.broken.environment.base.env;

import org.jspecify.annotations.NullMarked;
