/// Reads a Region's data as backup records, for full backups and the initial scans of a log backup.
@NullMarked
package dev.cairn.backup.scan;

import org.jspecify.annotations.NullMarked;
