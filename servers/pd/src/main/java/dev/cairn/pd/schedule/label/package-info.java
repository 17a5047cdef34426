/// Region labels, which tools attach to key ranges to exempt Regions from scheduling or merging.
/// See [dev.cairn.pd.schedule.label.RegionLabeler].
@NullMarked
package dev.cairn.pd.schedule.label;

import org.jspecify.annotations.NullMarked;
