/// The durable record of breaks in history. Start at [dev.cairn.pd.service.history.BreakStore].
@NullMarked
package dev.cairn.pd.service.history;

import org.jspecify.annotations.NullMarked;
