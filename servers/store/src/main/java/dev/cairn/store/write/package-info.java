/// The write path, including flashback and checksum entries.
///
/// 1. Request thread: [dev.cairn.store.write.WriteSubmitter] validates and encodes the write.
/// 2. Poller: [dev.cairn.store.write.WriteHandler] checks leadership and epoch again, and
///    [dev.cairn.store.write.WriteQueue] proposes a batch of writes as one entry.
/// 3. Apply worker: [dev.cairn.store.write.WriteApplier] checks the epoch at the entry's log
///    position, writes to the engine and completes the callbacks.
@NullMarked
package dev.cairn.store.write;

import org.jspecify.annotations.NullMarked;
