/// TPC-C (revision 5.11) on key-value transactions: its tables, five transactions and consistency
/// conditions. There is no keying or think time, so results are not comparable with published ones.
///
/// [dev.cairn.tools.bench.tpcc.TpccLoader] loads the tables, [dev.cairn.tools.bench.tpcc.Terminal]
/// generates and runs transactions, and [dev.cairn.tools.bench.tpcc.TpccConsistencyCheck] checks
/// consistency. [dev.cairn.tools.bench.tpcc.TpccKeys] and [dev.cairn.tools.bench.tpcc.TpccRow]
/// define the encoding.
@NullMarked
package dev.cairn.tools.bench.tpcc;

import org.jspecify.annotations.NullMarked;
