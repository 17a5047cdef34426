/// The harness that starts, kills, wipes and queries real processes.
///
/// Start at [dev.cairn.it.cluster.RealCluster]: PD and stores as
/// [dev.cairn.it.cluster.ClusterOptions] describe them, which a [dev.cairn.it.cluster.Caller] uses.
/// The harness never sleeps for a fixed time; it waits for conditions with a deadline. No process
/// outlives the test JVM ([dev.cairn.it.cluster.ProcessReaper]).
@NullMarked
package dev.cairn.it.cluster;

import org.jspecify.annotations.NullMarked;
