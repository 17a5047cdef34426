/// Breaks a law.
@NullMarked
package dev.cairn.testkit.architecture.broken.arrows.cellar;

import org.jspecify.annotations.NullMarked;
