/// Connects the module `functions` to a store: its RPC, its threads, its metrics and the
/// definitions in PD. Start with [dev.cairn.server.feature.function.FunctionExtension].
@NullMarked
package dev.cairn.server.feature.function;

import org.jspecify.annotations.NullMarked;
