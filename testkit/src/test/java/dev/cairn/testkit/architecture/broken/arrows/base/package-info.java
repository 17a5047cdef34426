/// Breaks a law.
@NullMarked
package dev.cairn.testkit.architecture.broken.arrows.base;

import org.jspecify.annotations.NullMarked;
