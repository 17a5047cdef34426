/// Placement of Regions: the checkers and schedulers that decide on changes, and the operators that
/// carry them out. Start at [dev.cairn.pd.schedule.driver.PlacementDriver].
@NullMarked
package dev.cairn.pd.schedule;

import org.jspecify.annotations.NullMarked;
