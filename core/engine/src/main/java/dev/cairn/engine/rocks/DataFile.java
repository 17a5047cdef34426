package dev.cairn.engine.rocks;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.ColumnFamily;

/// An SST or blob file of an open engine.
///
/// @param name its name in the engine's directory, such as `000123.sst`
/// @param level its level in the LSM tree; 0 for a blob file
/// @param range contains all its keys and range deletions
public record DataFile(String name, ColumnFamily family, int level, KeyRange range, long bytes) {
  long number() {
    return Long.parseLong(name.substring(0, name.indexOf('.')));
  }

  boolean isBlob() {
    return name.endsWith(BlobFile.SUFFIX);
  }
}
