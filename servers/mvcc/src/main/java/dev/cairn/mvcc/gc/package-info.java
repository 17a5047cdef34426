/// MVCC garbage collection. [dev.cairn.mvcc.gc.GcRunner] runs it, [dev.cairn.mvcc.gc.GarbageIndex]
/// tells it where to look, and [dev.cairn.mvcc.gc.GcFilter] selects the obsolete versions.
@NullMarked
package dev.cairn.mvcc.gc;

import org.jspecify.annotations.NullMarked;
