/// Fixture for an architecture rule.
@NullMarked
package dev.cairn.testkit.architecture.broken.modules.unlisted;

import org.jspecify.annotations.NullMarked;
