/// Backup, PD failover, and clusters on slow disks or busy cores.
@NullMarked
package dev.cairn.benchmarks.operations;

import org.jspecify.annotations.NullMarked;
