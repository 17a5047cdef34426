/// Admission control: [dev.cairn.server.admission.MemoryQuota] limits the memory of requests.
@NullMarked
package dev.cairn.server.admission;

import org.jspecify.annotations.NullMarked;
