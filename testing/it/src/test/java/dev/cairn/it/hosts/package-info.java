/// Tests with each server on its own host, which is a network namespace. [Network] makes the hosts
/// and the faults between them, and [HostPlacement] puts a cluster on them.
@NullMarked
package dev.cairn.it.hosts;

import org.jspecify.annotations.NullMarked;
