/// The commands `cairn backup`, `cairn log` and `cairn restore`.
@NullMarked
package dev.cairn.cli.backup;

import org.jspecify.annotations.NullMarked;
