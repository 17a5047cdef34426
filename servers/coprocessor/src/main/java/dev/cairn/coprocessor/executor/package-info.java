/// The executors of a plan.
@NullMarked
package dev.cairn.coprocessor.executor;

import org.jspecify.annotations.NullMarked;
