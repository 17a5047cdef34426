/// Seeded random queries, compared between TiDB on Cairn and TiDB on unistore. Start at
/// [RandomQueries].
@NullMarked
package dev.cairn.it.tidb.random;

import org.jspecify.annotations.NullMarked;
