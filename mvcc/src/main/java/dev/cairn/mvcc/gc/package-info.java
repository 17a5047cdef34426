/// MVCC garbage collection. [dev.cairn.mvcc.gc.GarbageSweep] runs it, and
/// [dev.cairn.mvcc.gc.Garbage] selects the obsolete versions.
@NullMarked
package dev.cairn.mvcc.gc;

import org.jspecify.annotations.NullMarked;
