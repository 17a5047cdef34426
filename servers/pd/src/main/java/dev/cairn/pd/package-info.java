/// The Placement Driver: tracks stores and Regions, allocates ids and timestamps, and schedules
/// Regions.
///
/// `PdServer` wires the packages together. All storage access goes through `meta`, where
/// `membership`, `tso`, `cluster` and `safepoint` keep their state. `operator` and `checker` decide
/// on Region changes, `unsaferecovery` restores Regions that have lost their quorum, and `driver`
/// runs these under one lock. `etcd` stores the data of etcd clients. `grpc` and `http` serve the
/// APIs on one port, and `dashboard` the web pages.
@NullMarked
package dev.cairn.pd;

import org.jspecify.annotations.NullMarked;
