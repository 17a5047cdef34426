/// One test of all features together: TLS, roles, API V2, log backup and GC under faults. Start at
/// [dev.cairn.it.combined.AllFeaturesIT].
@NullMarked
package dev.cairn.it.combined;

import org.jspecify.annotations.NullMarked;
