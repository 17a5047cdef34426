/// The cluster consistency check behind `cairn ctl region --check`.
///
/// [dev.cairn.tools.check.RegionCheck] runs the steps:
/// [dev.cairn.tools.check.ClusterStateCollector] collects the state of PD and the stores,
/// [dev.cairn.tools.check.RegionMetadataCheck] finds inconsistent metadata,
/// [dev.cairn.tools.check.TransientProblemFilter] drops transient findings, and
/// [dev.cairn.tools.check.ReplicaDataCheck] compares replica checksums. The only write is one log
/// entry per Region, which changes no data.
@NullMarked
package dev.cairn.tools.check;

import org.jspecify.annotations.NullMarked;
