/// The durable record of breaks in history. Start at `BreakStore`.
@NullMarked
package dev.cairn.pd.feature.history;

import org.jspecify.annotations.NullMarked;
