/// PD's GC worker. [dev.cairn.pd.service.gc.GcWorker] advances the safe points after
/// [dev.cairn.pd.service.gc.ResolveLocksTask] has resolved the older locks;
/// [dev.cairn.pd.service.gc.ClientGcWorker] does the same for a client that runs GC. The stores
/// delete the old versions themselves.
@NullMarked
package dev.cairn.pd.service.gc;

import org.jspecify.annotations.NullMarked;
