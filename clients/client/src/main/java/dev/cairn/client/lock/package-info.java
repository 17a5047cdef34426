/// Locks and leader election on transactional keys. Start with [dev.cairn.client.lock.Locks].
/// Safety rests on write conflicts, never on a clock.
@NullMarked
package dev.cairn.client.lock;

import org.jspecify.annotations.NullMarked;
