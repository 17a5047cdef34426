/// Admission control: [dev.cairn.server.admission.MemoryQuota] limits the memory of requests, and
/// [dev.cairn.server.admission.WriteQueueLimit] the time for which raw writes queue.
@NullMarked
package dev.cairn.server.admission;

import org.jspecify.annotations.NullMarked;
