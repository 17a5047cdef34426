@NullMarked
package dev.cairn.pd.operator;

import org.jspecify.annotations.NullMarked;
