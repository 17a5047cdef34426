package dev.cairn.backup.restore;

import dev.cairn.backup.storage.StorageException;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.RawFormat;
import java.util.Comparator;
import java.util.Locale;
import kvproto.backup.File;
import org.jspecify.annotations.Nullable;

/// Finds the format of the cluster that BR has backed up.
///
/// The manifest's V1 proves nothing. Old versions of BR record no API version, and TiKV labels a
/// transactional backup with the version that BR asks for, which is V1.
final class BrFormats {
  private static final int EXPIRY_BYTES = Long.BYTES;

  private BrFormats() {}

  /// Throws [StorageException] if the backup contradicts `given`, or needs it.
  ///
  /// @param given what the user says; null for nothing
  static RawFormat of(BrMeta meta, BrDataFile.Fetcher fetcher, @Nullable RawFormat given) {
    boolean isRaw = meta.kind() == BrMeta.Kind.RAW;
    var recorded =
        switch (meta.message().getApiVersion()) {
          case V1 -> null;
          case V1TTL -> isRaw ? RawFormat.V1TTL : null;
          case V2 -> RawFormat.V2;
          default -> throw meta.invalid("Cairn does not have its API version");
        };
    var smallest = meta.files().stream().min(Comparator.comparingLong(File::getSize));
    boolean mayHaveTtls = isRaw && recorded == null && smallest.isPresent();
    var known = mayHaveTtls ? shownBy(smallest.get(), fetcher) : recorded;
    if (given != null) {
      if (known != null && known != given) {
        throw wrongOption(
            meta,
            "it has format %s, but --source-format is %s".formatted(nameOf(known), nameOf(given)));
      }
      if (!isRaw && given == RawFormat.V1TTL) {
        throw wrongOption(meta, "it has transactional keys, which format v1ttl does not allow");
      }
      return given;
    }
    if (known == null && mayHaveTtls) {
      throw wrongOption(
          meta,
          "it does not show whether its values end in an expiry time; add --source-format v1ttl if the cluster had storage.enable-ttl, and --source-format v1 if not");
    }
    return known == null ? RawFormat.V1 : known;
  }

  /// Whether a raw file of API V1 has TTLs; null if it does not tell.
  private static @Nullable RawFormat shownBy(File listed, BrDataFile.Fetcher fetcher) {
    try (var file = fetcher.open(listed)) {
      var properties = file.properties();
      long uncounted = file.storedBytes() - listed.getTotalBytes();
      if (properties.hasTtlCollector()
          || (uncounted > 0 && uncounted == properties.pairs() * EXPIRY_BYTES)) {
        return RawFormat.V1TTL;
      }
      // Only `default` has the TTL collector. A TiKV that lists a CRC counts no expiry times.
      boolean isDefault = listed.getCf().equals(ColumnFamily.DEFAULT.familyName());
      return (isDefault && properties.hasTikvCollectors()) || listed.getCrc64Xor() != 0
          ? RawFormat.V1
          : null;
    }
  }

  private static StorageException wrongOption(BrMeta meta, String reason) {
    return new StorageException("cannot read BR's backup in " + meta.location() + ": " + reason);
  }

  private static String nameOf(RawFormat format) {
    return format.name().toLowerCase(Locale.ROOT);
  }
}
