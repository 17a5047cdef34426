/// PD's catalog of functions.
@NullMarked
package dev.cairn.pd.feature.function;

import org.jspecify.annotations.NullMarked;
