/// Finds and repairs damaged transactional records, for `cairn ctl region --check`.
@NullMarked
package dev.cairn.server.feature.records;

import org.jspecify.annotations.NullMarked;
