/// Tests of Region labels.
@NullMarked
package dev.cairn.pd.schedule.label;

import org.jspecify.annotations.NullMarked;
