/// `ANALYZE TABLE`: row samples, histograms and sketches of one Region, which TiDB merges. Values
/// are encoded and hashed as TiDB does it. Start at [dev.cairn.coprocessor.analyze.AnalyzeTask].
@NullMarked
package dev.cairn.coprocessor.analyze;

import org.jspecify.annotations.NullMarked;
