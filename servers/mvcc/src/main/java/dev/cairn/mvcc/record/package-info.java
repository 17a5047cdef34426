/// The on-disk format of transactional data. It matches TiKV's, so tools that read TiKV's column
/// families can read these.
///
/// | column family | key | value |
/// |---|---|---|
/// | `lock` | stored key | [dev.cairn.mvcc.record.Lock] |
/// | `write` | stored key, commit ts | [dev.cairn.mvcc.record.WriteRecord] |
/// | `default` | stored key, start ts | a value too long to inline |
///
/// A *stored key* is the client's key in memcomparable form ([dev.cairn.mvcc.record.StoredKeys]);
/// Region boundaries are stored keys. In this module a [dev.cairn.base.bytes.Key] is a stored key
/// unless stated otherwise.
@NullMarked
package dev.cairn.mvcc.record;

import org.jspecify.annotations.NullMarked;
