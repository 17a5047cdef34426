/// Write fences in PD.
@NullMarked
package dev.cairn.pd.feature.fence;

import org.jspecify.annotations.NullMarked;
