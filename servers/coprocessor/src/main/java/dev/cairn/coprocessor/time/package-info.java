/// MySQL's dates, times and intervals.
@NullMarked
package dev.cairn.coprocessor.time;

import org.jspecify.annotations.NullMarked;
