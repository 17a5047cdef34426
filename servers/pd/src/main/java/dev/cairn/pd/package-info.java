/// The Placement Driver: tracks stores and Regions, allocates ids and timestamps, and schedules
/// Regions. [dev.cairn.pd.PdServer] wires these packages together:
///
/// - `api`: the gRPC and HTTP services.
/// - `cluster`: the state of the stores and Regions; `health`: the checks that probe stores.
/// - `schedule`: decisions on Region changes, and the operators that carry them out.
/// - `service`: timestamps, the etcd store, keyspaces, safe points and lock resolution.
/// - `metadata`: the replicated map in which all of these keep their state, and PD's members.
/// - `tolerance`: whether the cluster survives the loss of a store, member, host or zone.
/// - `config`: the settings, and their online changes.
/// - `monitoring`: metrics and readiness checks.
/// - `feature`: the logic, routes, tasks and metrics of each feature, behind the interface in
///   `extension`. `PdExtensions` lists them.
@NullMarked
package dev.cairn.pd;

import org.jspecify.annotations.NullMarked;
