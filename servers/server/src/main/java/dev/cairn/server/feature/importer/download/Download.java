package dev.cairn.server.feature.importer.download;

import com.google.protobuf.ByteString;
import dev.cairn.backup.br.BrKeys;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.rocks.BackupSstReader;
import kvproto.import_sstpb.DownloadRequest;
import kvproto.import_sstpb.Range;
import org.jspecify.annotations.Nullable;

/// The part of a backup file that one `Download` has selected, and that waits for its ingest. It
/// has no data of its own: the ingest reads and rewrites the file.
///
/// @param range the first and the last key, rewritten
/// @param sha256 of the file in the storage
record Download(
    DownloadRequest request,
    ColumnFamily family,
    KeyRewriter keys,
    Range range,
    ByteString sha256,
    BackupSstReader.Properties properties) {

  /// Fetches and verifies the file. Returns null if it has no key in the request's range.
  static @Nullable Download of(DownloadRequest request, FetchedFiles files, CallWaiter call) {
    var family = ColumnFamily.ofData(request.getSst().getCfName());
    if (family == null) {
      throw new RefusedException("cf_name must be default, write or lock");
    }
    var keys = new KeyRewriter(request);
    try (var file = files.open(request, call)) {
      var reader = file.reader();
      // A key without the data prefix would be outside every range, and be lost without an error.
      if (reader.next()) {
        byte[] _ = BrKeys.storedKey(reader.key());
      }
      if (reader.seekForPrev(null)) {
        byte[] _ = BrKeys.storedKey(reader.key());
      }
      var range = range(reader, keys);
      return range == null
          ? null
          : new Download(request, family, keys, range, file.sha256(), reader.properties());
    }
  }

  /// If the first and the last key have the rule's prefix, so have all between them.
  private static @Nullable Range range(BackupSstReader reader, KeyRewriter keys) {
    byte[] first = skipIgnored(reader.seek(keys.start()), reader, keys);
    if (first == null) {
      return null;
    }
    for (boolean isValid = reader.seekForPrev(keys.end()); isValid; isValid = reader.previous()) {
      byte[] last = reader.key();
      if (!keys.isAfterRange(last) && !keys.ignores(last)) {
        return Range.newBuilder()
            .setStart(ByteString.copyFrom(keys.rewrite(first)))
            .setEnd(ByteString.copyFrom(keys.rewrite(last)))
            .build();
      }
    }
    throw new RefusedException("its keys are not in order");
  }

  /// Advances to the first selected key from the reader's position on; null if there is none.
  ///
  /// @param isAtPair the result of the reader's last move
  static byte @Nullable [] skipIgnored(boolean isAtPair, BackupSstReader reader, KeyRewriter keys) {
    for (boolean isValid = isAtPair; isValid; isValid = reader.next()) {
      byte[] key = reader.key();
      if (keys.isAfterRange(key)) {
        return null;
      }
      if (!keys.ignores(key)) {
        return key;
      }
    }
    return null;
  }

  String name() {
    return request.getName();
  }

  /// The name of the other file of a transactional range, if the backup has one; null if this name
  /// is not that of a `write` or `default` file.
  @Nullable String partnerName() {
    var name = name();
    int family = name.lastIndexOf('_') + 1;
    return switch (name.substring(family)) {
      case "write.sst" -> name.substring(0, family) + "default.sst";
      case "default.sst" -> name.substring(0, family) + "write.sst";
      default -> null;
    };
  }

  /// Whether both belong to one restore, and select and rewrite keys in the same way.
  boolean hasSameSelection(Download other) {
    var theirs = other.request;
    return request.getStorageCacheId().equals(theirs.getStorageCacheId())
        && request.getStorageBackend().equals(theirs.getStorageBackend())
        && request.getSst().getRange().equals(theirs.getSst().getRange())
        && request.getRewriteRule().equals(theirs.getRewriteRule());
  }

  /// The request has credentials and a key.
  @Override
  public String toString() {
    return name();
  }
}
