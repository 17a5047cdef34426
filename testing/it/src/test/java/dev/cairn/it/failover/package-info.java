/// Servers are killed, paused, partitioned or restarted while clients run.
@NullMarked
package dev.cairn.it.failover;

import org.jspecify.annotations.NullMarked;
