/// Sagas and TCC transactions whose progress is stored in Cairn; see docs/develop/sagas.md.
///
/// Define a [dev.cairn.client.saga.Saga] or a [dev.cairn.client.saga.Tcc], and run it with a
/// [dev.cairn.client.saga.Coordinator]. Participants that keep their data in Cairn use a
/// [dev.cairn.client.saga.Barrier]. `RunExecution` is the state machine of both kinds.
@NullMarked
package dev.cairn.client.saga;

import org.jspecify.annotations.NullMarked;
