/// The core of the placement driver, without networking.
/// [dev.cairn.pd.schedule.driver.PlacementDriver] holds the cluster state, operators, checkers and
/// schedulers behind one lock.
@NullMarked
package dev.cairn.pd.schedule.driver;

import org.jspecify.annotations.NullMarked;
