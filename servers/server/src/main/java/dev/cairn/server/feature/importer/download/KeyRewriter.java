package dev.cairn.server.feature.importer.download;

import dev.cairn.backup.br.BrKeys;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.base.bytes.Printable;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.mvcc.record.WriteRecord;
import java.util.Arrays;
import kvproto.import_sstpb.DownloadRequest;
import kvproto.import_sstpb.RewriteRule;
import org.jspecify.annotations.Nullable;

/// The range and the rewrite rule of one download. It takes the keys of the file, and returns keys
/// without the prefix `z` but with their timestamps.
///
/// The request's range is in rewritten keys, so its bounds are rewritten backwards. With the
/// request type Keyspace, bounds and prefixes are client keys; with Legacy they are stored keys.
///
/// Immutable. Throws [dev.cairn.base.error.CairnException] for a bound or a key that the rule does
/// not fit.
final class KeyRewriter {
  private static final byte[] NO_KEY = {};

  private final RewriteRule rule;
  private final byte[] oldPrefix;
  private final byte[] newPrefix;
  private final boolean decodes;
  private final boolean excludesEnd;
  private final byte[] start;
  private final byte @Nullable [] end;

  KeyRewriter(DownloadRequest request) {
    rule = request.getRewriteRule();
    oldPrefix = rule.getOldKeyPrefix().toByteArray();
    newPrefix = rule.getNewKeyPrefix().toByteArray();
    decodes =
        switch (request.getRequestType()) {
          case Keyspace -> true;
          case Legacy -> false;
          case UNRECOGNIZED ->
              throw new RefusedException("unknown request_type " + request.getRequestTypeValue());
        };
    var range = request.getSst().getRange();
    excludesEnd = request.getSst().getEndKeyExclusive() || range.getEnd().isEmpty();
    start = toFileKey(oldStart(range.getStart().toByteArray()));
    byte[] oldEnd = oldEnd(range.getEnd().toByteArray());
    end = oldEnd == null ? null : toFileKey(oldEnd);
  }

  /// Without a bound, a rule that removes a prefix selects the keys that have it.
  private byte[] oldStart(byte[] bound) {
    return bound.length == 0 && newPrefix.length > 0 ? NO_KEY : oldBound(bound);
  }

  private byte @Nullable [] oldEnd(byte[] bound) {
    if (excludesEnd && Arrays.equals(bound, after(newPrefix))) {
      byte[] next = after(oldPrefix);
      return next.length == 0 ? null : next;
    }
    return bound.length == 0 ? null : oldBound(bound);
  }

  private byte[] oldBound(byte[] bound) {
    if (!startsWith(bound, newPrefix)) {
      throw lacksPrefix("the range's bound", bound, newPrefix);
    }
    return replacePrefix(bound, newPrefix, oldPrefix);
  }

  private byte[] toFileKey(byte[] bound) {
    return BrKeys.fileKey(decodes && bound.length > 0 ? MemComparable.encode(bound) : bound);
  }

  /// The first key after all that have `prefix`; empty if there is none.
  private static byte[] after(byte[] prefix) {
    int length = prefix.length;
    while (length > 0 && prefix[length - 1] == (byte) 0xff) {
      length--;
    }
    byte[] next = Arrays.copyOf(prefix, length);
    if (length > 0) {
      next[length - 1]++;
    }
    return next;
  }

  /// The first file key of the range.
  byte[] start() {
    return start;
  }

  /// The file key at which the range ends; null if it has no end.
  byte @Nullable [] end() {
    return end;
  }

  boolean isAfterRange(byte[] fileKey) {
    return end != null && Arrays.compareUnsigned(fileKey, end) >= (excludesEnd ? 0 : 1);
  }

  /// Whether the rule's bounds on timestamps leave the key out.
  boolean ignores(byte[] fileKey) {
    long after = rule.getIgnoreAfterTimestamp();
    long before = rule.getIgnoreBeforeTimestamp();
    if (after == 0 && before == 0) {
      return false;
    }
    long timestamp = BrKeys.timestamp(fileKey);
    return (after != 0 && Timestamps.isAfter(timestamp, after))
        || Timestamps.isBefore(timestamp, before);
  }

  byte[] rewrite(byte[] fileKey) {
    byte[] key = decodes ? BrKeys.clientKey(fileKey) : BrKeys.storedKey(fileKey);
    if (!startsWith(key, oldPrefix)) {
      throw lacksPrefix("the key", key, oldPrefix);
    }
    byte[] rewritten = replacePrefix(key, oldPrefix, newPrefix);
    if (!decodes && rule.getNewTimestamp() == 0) {
      return rewritten;
    }
    long timestamp = BrKeys.timestamp(fileKey);
    return StoredKeys.version(
        decodes ? StoredKeys.of(rewritten) : StoredKeys.key(rewritten),
        rule.getNewTimestamp() == 0 ? timestamp : rule.getNewTimestamp());
  }

  /// The timestamp that the value of `record` has after rewriting.
  long startTs(WriteRecord record) {
    return rule.getNewTimestamp() == 0 ? record.startTs() : rule.getNewTimestamp();
  }

  private static boolean startsWith(byte[] key, byte[] prefix) {
    return key.length >= prefix.length
        && Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length);
  }

  private static byte[] replacePrefix(byte[] key, byte[] from, byte[] to) {
    byte[] replaced = Arrays.copyOf(to, to.length + key.length - from.length);
    System.arraycopy(key, from.length, replaced, to.length, key.length - from.length);
    return replaced;
  }

  private static RefusedException lacksPrefix(String what, byte[] key, byte[] prefix) {
    return new RefusedException(
        "%s %s lacks the rewrite rule's prefix %s"
            .formatted(what, Printable.marked(key), Printable.marked(prefix)));
  }
}
