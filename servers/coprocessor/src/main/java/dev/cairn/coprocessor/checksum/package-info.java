/// The checksum of key ranges, for `ADMIN CHECKSUM TABLE`, backups and imports.
@NullMarked
package dev.cairn.coprocessor.checksum;

import org.jspecify.annotations.NullMarked;
