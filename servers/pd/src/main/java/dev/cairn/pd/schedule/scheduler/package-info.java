/// Schedulers, which balance a healthy cluster; repair is left to the checkers. Each
/// [dev.cairn.pd.schedule.scheduler.SchedulingStrategy] finds one kind of imbalance and creates
/// operators that reduce it. [dev.cairn.pd.schedule.scheduler.SchedulerController] tracks which are
/// enabled and their configuration.
///
/// To add a scheduler, implement the strategy and list it in
/// [dev.cairn.pd.schedule.scheduler.SchedulerType] and
/// [dev.cairn.pd.schedule.scheduler.SchedulerController]. It must converge: no operator may trigger
/// the opposite one.
@NullMarked
package dev.cairn.pd.schedule.scheduler;

import org.jspecify.annotations.NullMarked;
