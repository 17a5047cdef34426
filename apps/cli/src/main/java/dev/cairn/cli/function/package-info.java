/// `cairn function`.
@NullMarked
package dev.cairn.cli.function;

import org.jspecify.annotations.NullMarked;
