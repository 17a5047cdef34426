/// Handlers of transactional requests: one class per read, and
/// [dev.cairn.server.txn.TxnWriteHandler] for all writes, which the `mvcc` module executes.
///
/// Handlers do not know the transport. List a new request in [dev.cairn.server.txn.TxnRpcs]. Only
/// [dev.cairn.server.txn.TxnRules] knows which keys each API version accepts; its rejections are
/// returned as a key error in `abort`. Only the leader serves a request, except for a get, batch
/// get or scan that asks for a replica read or stale read.
@NullMarked
package dev.cairn.server.txn;

import org.jspecify.annotations.NullMarked;
