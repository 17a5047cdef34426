/// Functions over the raw keys of one Region. This package is what a function sees. `run` executes
/// and commits calls; `builtin` and `wasm` hold the functions.
@NullMarked
package dev.cairn.functions;

import org.jspecify.annotations.NullMarked;
