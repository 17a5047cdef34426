/// Detects unresponsive and removed stores, with one message per pair of stores rather than per
/// Region, and wakes up the hibernated Regions that have a peer there. See
/// docs/internals/hibernation.md.
@NullMarked
package dev.cairn.store.liveness;

import org.jspecify.annotations.NullMarked;
