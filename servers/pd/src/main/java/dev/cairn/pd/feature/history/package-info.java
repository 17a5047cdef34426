/// Breaks in history in PD.
@NullMarked
package dev.cairn.pd.feature.history;

import org.jspecify.annotations.NullMarked;
