/// The harness that starts, kills, wipes and queries real processes.
///
/// Start at [dev.cairn.it.cluster.RealCluster]: PD and stores, each in its own JVM with its own
/// data directory, on free ports of 127.0.0.1. The harness never sleeps for a fixed time; it waits
/// for conditions with a deadline. No process outlives the test JVM
/// ([dev.cairn.it.cluster.ProcessReaper]).
@NullMarked
package dev.cairn.it.cluster;

import org.jspecify.annotations.NullMarked;
