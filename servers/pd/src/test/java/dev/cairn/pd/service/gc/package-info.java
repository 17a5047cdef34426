@NullMarked
package dev.cairn.pd.gc;

import org.jspecify.annotations.NullMarked;
