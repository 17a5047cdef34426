/// Breaks a law.
@NullMarked
package dev.cairn.testkit.architecture.broken.outside.store;

import org.jspecify.annotations.NullMarked;
