/// Tests of the schedulers.
@NullMarked
package dev.cairn.pd.schedule.scheduler;

import org.jspecify.annotations.NullMarked;
