/// PD's GC worker. [dev.cairn.pd.gc.GcWorker] advances the safe points after
/// [dev.cairn.pd.gc.ResolveLocksTask] has resolved the older locks. The stores delete the old
/// versions themselves.
@NullMarked
package dev.cairn.pd.gc;

import org.jspecify.annotations.NullMarked;
