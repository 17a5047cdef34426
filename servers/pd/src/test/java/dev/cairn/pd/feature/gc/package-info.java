@NullMarked
package dev.cairn.pd.feature.gc;

import org.jspecify.annotations.NullMarked;
