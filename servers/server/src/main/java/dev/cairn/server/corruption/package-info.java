/// Finds corrupt SST files and gets rid of them without losing data
/// (docs/internals/corrupt-files.md). Start at [dev.cairn.server.corruption.CorruptFileRepair].
@NullMarked
package dev.cairn.server.corruption;

import org.jspecify.annotations.NullMarked;
