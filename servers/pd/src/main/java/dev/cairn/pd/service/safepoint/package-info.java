/// The safe points, barriers and owner of each GC scope. Start at
/// [dev.cairn.pd.safepoint.GcStateManager].
@NullMarked
package dev.cairn.pd.safepoint;

import org.jspecify.annotations.NullMarked;
