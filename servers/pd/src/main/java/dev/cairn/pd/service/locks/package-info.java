/// Resolves the old locks in a key range, for GC and the log backup. Start at
/// [dev.cairn.pd.service.locks.ResolveLocksTask].
@NullMarked
package dev.cairn.pd.service.locks;

import org.jspecify.annotations.NullMarked;
