/// Keeps a standby cluster through the public protocol, and cuts over to it.
///
/// | to | start at |
/// |---|---|
/// | follow a primary | [dev.cairn.tools.replicate.Replicator] |
/// | cut over | [dev.cairn.tools.replicate.PlannedCutOver], [dev.cairn.tools.replicate.ForcedCutOver] |
/// | report and compare | [dev.cairn.tools.replicate.Inspection] |
///
/// After each of its transactions, a keyspace's copied transactional keys equal the primary's at
/// one timestamp. Only the command that has the token of the standby's fence can write to it.
@NullMarked
package dev.cairn.tools.replicate;

import org.jspecify.annotations.NullMarked;
