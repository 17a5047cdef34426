/// A request in progress, which runs in short steps.
@NullMarked
package dev.cairn.coprocessor.task;

import org.jspecify.annotations.NullMarked;
