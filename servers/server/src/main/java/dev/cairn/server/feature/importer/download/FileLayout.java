package dev.cairn.server.feature.importer.download;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.base.bytes.Printable;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.mvcc.read.TxnValues;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.server.handler.KeyPrefix;
import dev.cairn.server.raw.RawRules;
import kvproto.kvrpcpb.APIVersion;

/// Checks that the pairs of a download, labelled with the API version of their backup, fit the
/// store's format.
///
/// | store | V1 | V1TTL | V2 |
/// |---|---|---|---|
/// | V1 | all, unless they are known to have TTLs | none | TiDB's keys |
/// | V1TTL | raw pairs that evidently have TTLs | raw pairs | none |
/// | V2 | TiDB's keys | none | all |
///
/// BR 5.2 labels every backup V1, so the file's properties and values must tell whether it has
/// TTLs.
record FileLayout(Download file, APIVersion label, RawRules rules) {
  /// 2020, which is before TiKV had TTLs.
  private static final long PLAUSIBLE_EXPIRY_MIN = 1_577_836_800L;

  /// Some 30,000 years ahead.
  private static final long PLAUSIBLE_EXPIRY_MAX = 1L << 40;

  /// What a pair is to the store.
  enum Kind {
    /// A write record or a long value. In API V1, a raw key in `default` may also look like one.
    VERSION,
    RAW_V1,
    RAW_V2
  }

  /// Throws [RefusedException] if the label or the file's properties rule out all pairs.
  void check() {
    var properties = file.properties();
    boolean hasTtl = label == APIVersion.V1TTL || properties.hasTtlCollector();
    boolean lacksTtl =
        properties.hasTikvCollectors() && file.family() == ColumnFamily.DEFAULT && !hasTtl;
    boolean isKnown = label == APIVersion.V1 || label == APIVersion.V1TTL || label == APIVersion.V2;
    if (!isKnown) {
      throw new RefusedException("its API version is not supported");
    }
    if (rules.format() == RawFormat.V1TTL) {
      if (label == APIVersion.V2 || !file.request().getIsRawKv()) {
        throw mismatch("it is not a raw backup of API V1");
      }
      if (lacksTtl) {
        throw mismatch("its values have no TTLs");
      }
    } else if (hasTtl && label != APIVersion.V2) {
      throw mismatch("its values have the TTLs of API V1 with storage.enable-ttl");
    }
  }

  /// Throws [dev.cairn.base.error.CairnException] if the pair cannot be stored.
  ///
  /// @param key rewritten
  Kind classify(byte[] key, byte[] value) {
    boolean isVersion = MemComparable.isEncoded(key, key.length - Long.BYTES);
    Kind kind;
    if (rules.format() == RawFormat.V1TTL) {
      checkExpiry(key, value, isVersion);
      kind = Kind.RAW_V1;
    } else if (rules.format() == RawFormat.V1 && label == APIVersion.V1) {
      kind = classifyV1(key, isVersion);
    } else {
      kind = classifyV2(key, isVersion);
    }
    // Encoding only lengthens a key, so most keys need no decoding.
    if (key.length > rules.keyBytesMax()) {
      byte[] clientKey = kind == Kind.RAW_V1 ? key : StoredKeys.clientKey(StoredKeys.key(key));
      var invalid = rules.validateKeySize(ByteString.copyFrom(clientKey));
      if (invalid != null) {
        throw new RefusedException(invalid);
      }
    }
    return kind;
  }

  private void checkExpiry(byte[] key, byte[] value, boolean isVersion) {
    boolean isValid = value.length >= Long.BYTES;
    if (isValid && label == APIVersion.V1 && !file.properties().hasTtlCollector()) {
      long expiry = RawFormat.V1TTL.expiry(value);
      boolean isPlausible = expiry >= PLAUSIBLE_EXPIRY_MIN && expiry <= PLAUSIBLE_EXPIRY_MAX;
      boolean isWriteRecord = isVersion && file.family() == ColumnFamily.WRITE;
      isValid = (expiry == RawFormat.NEVER || isPlausible) && !isWriteRecord;
    }
    if (!isValid) {
      throw mismatch("the value of " + Printable.marked(key) + " does not end with an expiry time");
    }
  }

  private Kind classifyV1(byte[] key, boolean isVersion) {
    boolean isLock = file.family() == ColumnFamily.LOCK;
    if (isVersion && !isLock) {
      return Kind.VERSION;
    }
    if (TxnValues.isReserved(file.family(), key)) {
      throw new RefusedException(
          "the key %s would be %s"
              .formatted(
                  Printable.marked(key),
                  isLock ? "a transaction's lock" : "among a transaction's write records"));
    }
    if (!file.request().getIsRawKv()) {
      throw new RefusedException(
          "the key " + Printable.marked(key) + " is not transactional, and is_raw_kv is not set");
    }
    return Kind.RAW_V1;
  }

  /// The store, the backup or both are of API V2.
  private Kind classifyV2(byte[] key, boolean isVersion) {
    boolean isValid = isVersion && file.family() != ColumnFamily.LOCK;
    if (isValid && (key[0] == 'm' || key[0] == 't')) {
      return Kind.VERSION;
    }
    if (rules.format() != RawFormat.V2 || label != APIVersion.V2) {
      throw mismatch(
          "only TiDB's keys can change their API version, and not " + Printable.marked(key));
    }
    // The byte after the first eight is 0xff less their padding.
    boolean hasKeyspace =
        isValid && Byte.toUnsignedInt(key[8]) >= 0xff - 8 + KeyPrefix.KEYSPACE_BYTES;
    if (hasKeyspace && key[0] == 'x') {
      return Kind.VERSION;
    }
    if (hasKeyspace && key[0] == 'r' && file.family() == ColumnFamily.DEFAULT) {
      return Kind.RAW_V2;
    }
    throw new RefusedException("the key " + Printable.marked(key) + " is not valid in API V2");
  }

  private RefusedException mismatch(String reason) {
    return new RefusedException(
        "the API version does not match (backup %s, store %s): %s"
            .formatted(label, rules.format(), reason));
  }
}
