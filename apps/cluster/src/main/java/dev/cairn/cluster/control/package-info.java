/// Observes a cluster and executes the planner's steps, on any
/// [dev.cairn.cluster.control.Platform].
@NullMarked
package dev.cairn.cluster.control;

import org.jspecify.annotations.NullMarked;
