/// PD's record of the write fences, which the stores enforce.
@NullMarked
package dev.cairn.pd.feature.fence;

import org.jspecify.annotations.NullMarked;
