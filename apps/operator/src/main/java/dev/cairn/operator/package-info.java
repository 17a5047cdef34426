/// The Kubernetes operator. It runs the planner of `cluster` with one Pod, Secret and volume claim
/// for each server. Start at [dev.cairn.operator.ClusterReconciler].
@NullMarked
package dev.cairn.operator;

import org.jspecify.annotations.NullMarked;
