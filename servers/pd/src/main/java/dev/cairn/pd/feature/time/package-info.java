/// The cluster's time.
@NullMarked
package dev.cairn.pd.feature.time;

import org.jspecify.annotations.NullMarked;
