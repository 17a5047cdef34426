/// Programs that use the Java client. Each takes the address of PD as an optional argument.
@NullMarked
package dev.cairn.examples;

import org.jspecify.annotations.NullMarked;
