/// Garbage collection. `GcWorker` advances the safe points after it has resolved the older locks;
/// `ClientGcWorker` does the same for a client that runs GC. The safe points themselves are core,
/// in `service.safepoint`, and the stores delete the old versions.
@NullMarked
package dev.cairn.pd.feature.gc;

import org.jspecify.annotations.NullMarked;
