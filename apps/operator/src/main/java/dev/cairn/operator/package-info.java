/// The Kubernetes operator. It runs the planner of `cluster` with one Pod, Secret, ConfigMap and
/// volume claim for each server. Start at `Reconciliation`.
///
/// - A Pod is built from the `Template` in its server's record, never directly from the resource.
///   `Rollout` decides when a server may take the wanted template.
/// - A server that has had data never starts without it; see `VolumeGuard`.
/// - Data is given up only if `spec.replace` names its claim, or PD has removed the server.
@NullMarked
package dev.cairn.operator;

import org.jspecify.annotations.NullMarked;
