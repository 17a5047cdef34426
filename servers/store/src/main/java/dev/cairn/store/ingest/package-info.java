/// Replicated file ingestion. See docs/internals/bulk-loading.md.
///
/// 1. The leader's [dev.cairn.store.ingest.IngestSubmitter] writes sorted files and sends them to
///    the other replicas.
/// 2. [dev.cairn.store.ingest.IngestHandler] proposes a small entry that names them. A follower
///    appends it only if it has the files, and otherwise asks for them.
/// 3. [dev.cairn.store.ingest.IngestApplier] adds them to the engine.
/// 4. [dev.cairn.store.ingest.IngestFiles] deletes them once no crash can replay the entry.
///
/// So every log that holds an entry that may still be applied has its files beside it.
@NullMarked
package dev.cairn.store.ingest;

import org.jspecify.annotations.NullMarked;
