/// Fuzzes Cairn's decoders with Jazzer. Start at [dev.cairn.fuzz.Decoder], which states what a
/// decoder must do with damaged input, and [dev.cairn.fuzz.FuzzTarget], which lists them.
@NullMarked
package dev.cairn.fuzz;

import org.jspecify.annotations.NullMarked;
