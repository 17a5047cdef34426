/// User functions in WebAssembly, compiled to JVM bytecode by Chicory. Start at `WasmFunction`.
@NullMarked
package dev.cairn.functions.wasm;

import org.jspecify.annotations.NullMarked;
