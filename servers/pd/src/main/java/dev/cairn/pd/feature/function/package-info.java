/// The deployed WebAssembly functions, and which stores have loaded them.
@NullMarked
package dev.cairn.pd.feature.function;

import org.jspecify.annotations.NullMarked;
