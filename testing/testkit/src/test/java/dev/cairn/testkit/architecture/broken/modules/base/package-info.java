/// Fixture for an architecture rule.
@NullMarked
package dev.cairn.testkit.architecture.broken.modules.base;

import org.jspecify.annotations.NullMarked;
