/// Partial aggregation. A grouper numbers the group of each row, and one accumulator per aggregate
/// function keeps its state by group number. TiDB merges the results of all Regions and pages.
@NullMarked
package dev.cairn.coprocessor.aggregate;

import org.jspecify.annotations.NullMarked;
