@NullMarked
package dev.cairn.pd.tolerance;

import org.jspecify.annotations.NullMarked;
