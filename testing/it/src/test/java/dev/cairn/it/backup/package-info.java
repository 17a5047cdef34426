/// Backup and restore on real processes.
@NullMarked
package dev.cairn.it.backup;

import org.jspecify.annotations.NullMarked;
