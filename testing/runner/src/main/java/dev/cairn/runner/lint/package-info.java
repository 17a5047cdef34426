/// Checks source code with the warnings of javac, Error Prone, NullAway and the size limits.
@NullMarked
package dev.cairn.runner.lint;

import org.jspecify.annotations.NullMarked;
