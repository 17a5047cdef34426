/// Backups and restores by a client that follows TiKV's backup tool BR.
@NullMarked
package dev.cairn.it.br;

import org.jspecify.annotations.NullMarked;
