/// The files of TiKV's backup tool BR: their storage ([dev.cairn.backup.br.BrStorages]), cipher
/// ([dev.cairn.backup.br.BrCipher]), transfer ([dev.cairn.backup.br.BrFiles]) and keys
/// ([dev.cairn.backup.br.BrKeys]). RocksDB reads and writes only local files, so each passes
/// through a scratch file.
@NullMarked
package dev.cairn.backup.br;

import org.jspecify.annotations.NullMarked;
