/// Breaks a law.
@NullMarked
package dev.cairn.testkit.architecture.broken.outside.base.env;

import org.jspecify.annotations.NullMarked;
