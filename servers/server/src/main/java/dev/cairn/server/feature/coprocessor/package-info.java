/// Connects the module `coprocessor` to a store, for the queries of TiDB. Start with
/// [dev.cairn.server.feature.coprocessor.CoprocessorExtension].
@NullMarked
package dev.cairn.server.feature.coprocessor;

import org.jspecify.annotations.NullMarked;
