package dev.cairn.cluster.control;

import dev.cairn.cluster.plan.Step;

/// A setting in PD that differs from the wanted one.
///
/// @param change makes it the wanted one; can be repeated
record Setting(Step.Configure step, Runnable change) {}
