/// TPC-C over transactions of keys and values: its tables, its five transactions and its conditions
/// of consistency, after revision 5.11 of the specification. Without the terminals: nobody thinks
/// or types, so the figures compare with each other, not with published results.
///
/// | what | where |
/// |---|---|
/// | which keys a table has | `Keys` |
/// | what is in a row, and its bytes | `Row`, `RowOutput` |
/// | the transactions | `NewOrder`, `Payment`, `OrderStatus`, `Delivery`, `StockLevel` |
/// | what the tables hold at first | [dev.cairn.tools.bench.tpcc.Population] |
/// | who chooses and what | [dev.cairn.tools.bench.tpcc.Terminal] |
/// | whether the data are consistent | [dev.cairn.tools.bench.tpcc.Audit] |
@NullMarked
package dev.cairn.tools.bench.tpcc;

import org.jspecify.annotations.NullMarked;
