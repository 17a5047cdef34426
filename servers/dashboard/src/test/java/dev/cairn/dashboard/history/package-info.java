@NullMarked
package dev.cairn.pd.history;

import org.jspecify.annotations.NullMarked;
