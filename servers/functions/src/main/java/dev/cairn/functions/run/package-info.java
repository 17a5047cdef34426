/// Runs calls at the leader of a Region and commits their writes. Start at `FunctionScheduler`.
@NullMarked
package dev.cairn.functions.run;

import org.jspecify.annotations.NullMarked;
