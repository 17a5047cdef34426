/// Breaks a law.
@NullMarked
package dev.cairn.testkit.architecture.broken.names.base.metrics;

import org.jspecify.annotations.NullMarked;
