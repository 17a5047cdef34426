/// Corrupt files, and disks that are full, slow or hung.
@NullMarked
package dev.cairn.it.disk;

import org.jspecify.annotations.NullMarked;
