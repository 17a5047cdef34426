/// PD's GC worker. [dev.cairn.pd.collection.GcWorker] advances the safe points after
/// [dev.cairn.pd.collection.ResolveLocksTask] has resolved the older locks. The stores delete the
/// old versions themselves.
@NullMarked
package dev.cairn.pd.collection;

import org.jspecify.annotations.NullMarked;
