/// Runs the servers of a topology file on hosts that are reached over SSH.
///
/// `TopologyFile` is the input. `SshPlatform` installs, starts and inspects servers through
/// `control.sh`, which `SshHosts` sends with each command, and which also supervises the servers.
/// `HostChecks` judges the facts from `survey.sh` and the settings before a change, and `HostLogs`
/// reads the logs. Text from a host passes `HostText` before it is shown.
@NullMarked
package dev.cairn.cluster.ssh;

import org.jspecify.annotations.NullMarked;
