/// Runs the servers of a topology file on hosts that are reached over SSH.
@NullMarked
package dev.cairn.cluster.ssh;

import org.jspecify.annotations.NullMarked;
