/// The safe points, barriers and owner of each GC scope. Start at
/// [dev.cairn.pd.service.safepoint.GcStateManager].
@NullMarked
package dev.cairn.pd.service.safepoint;

import org.jspecify.annotations.NullMarked;
