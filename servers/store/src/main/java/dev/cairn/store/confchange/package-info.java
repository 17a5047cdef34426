/// Conf changes, which add, remove, promote and demote peers. See
/// docs/internals/membership-changes.md.
///
/// 1. The leader checks PD's command ([dev.cairn.store.confchange.ConfChangeValidator]) and
///    proposes it.
/// 2. [dev.cairn.store.confchange.ConfChangeApplier] writes the new members, unless the epoch has
///    changed.
/// 3. [dev.cairn.store.confchange.ConfChangeHandler] passes them to Raft. Once a quorum knows of
///    the commit, it notifies the removed peers, and PD gets a heartbeat.
@NullMarked
package dev.cairn.store.confchange;

import org.jspecify.annotations.NullMarked;
