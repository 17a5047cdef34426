/// A client that sends the requests of TiKV's backup tool BR, for the `br` benchmark and the
/// integration tests. Start at [dev.cairn.benchmarks.br.BrClient].
///
/// It follows BR's source and uses only the wire protocol, so that it checks the stores
/// independently. It must not use Cairn's backup code.
///
/// It differs from BR in that it has no schemas, checkpoints or meta files, takes long TTLs instead
/// of renewing short ones, and gives up where BR would repeat a backup without end.
@NullMarked
package dev.cairn.benchmarks.br;

import org.jspecify.annotations.NullMarked;
