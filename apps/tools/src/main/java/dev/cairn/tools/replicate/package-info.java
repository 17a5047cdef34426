/// Keeps a standby cluster through the public protocol. Start at
/// [dev.cairn.tools.replicate.Replicator].
///
/// After each of its transactions, the standby's copied keys equal the primary's at one timestamp.
@NullMarked
package dev.cairn.tools.replicate;

import org.jspecify.annotations.NullMarked;
