/// Tests of Region labels.
@NullMarked
package dev.cairn.pd.label;

import org.jspecify.annotations.NullMarked;
