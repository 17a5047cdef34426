/// Transactional write commands, one class per request type. A [dev.cairn.mvcc.command.Command]
/// runs under the latches of its keys: it reads locks and versions, buffers changes and returns a
/// response.
///
/// Shared logic is in [dev.cairn.mvcc.command.RollbackWriter] (rollback records),
/// [dev.cairn.mvcc.command.TxnCommitRecord] (transaction status) and
/// [dev.cairn.mvcc.command.KeyErrors] (client errors).
///
/// Any request may be duplicated, delayed or reordered; commands are idempotent where possible.
@NullMarked
package dev.cairn.mvcc.command;

import org.jspecify.annotations.NullMarked;
