/// Tests of the schedulers.
@NullMarked
package dev.cairn.pd.scheduler;

import org.jspecify.annotations.NullMarked;
