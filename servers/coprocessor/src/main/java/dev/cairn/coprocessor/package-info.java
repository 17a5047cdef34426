/// Executes the parts of SQL statements that TiDB pushes down: scans with filters, projections,
/// limits and partial aggregates, as well as ANALYZE and CHECKSUM.
///
/// [dev.cairn.coprocessor.Coprocessor] opens a [dev.cairn.coprocessor.task.Task], which the store
/// runs in steps. Results, errors and warnings are those of TiDB's own evaluation; whatever cannot
/// be computed exactly is an error.
///
/// A new scalar function goes into its family in `function`.
@NullMarked
package dev.cairn.coprocessor;

import org.jspecify.annotations.NullMarked;
