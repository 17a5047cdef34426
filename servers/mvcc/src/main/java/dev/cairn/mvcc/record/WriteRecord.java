package dev.cairn.mvcc.record;

import dev.cairn.base.tso.Timestamps;
import org.jspecify.annotations.Nullable;

/// A write record: a transaction's outcome on one key. It is stored in the `write` column family at
/// the commit ts, or at the start ts for a rollback.
///
/// ```
/// record = kind(1)                        'P' put, 'D' delete, 'L' lock only, 'R' rollback
///          start timestamp                varint
///          ['v' length(1) value]          short value; 'p' in a rollback: protected
///          ['R']                          overlapped rollback at the same timestamp
///          ['F' fence(8)]                 GC fence, see below
///          ['l' timestamp(8) varint]      see [LastChange]
///          ['S' varint]                   transaction source
/// ```
///
/// A record rewritten to mark an overlapped rollback gets a GC fence: the commit ts of the key's
/// next newer version, or 0. On some replica GC may have deleted both versions before the rewrite.
/// A read at or after the fence that finds this record as the newest treats it as deleted.
///
/// @param shortValue null if the value is in `default` or there is none
/// @param hasOverlappedRollback whether a transaction whose start ts is this commit ts was rolled
///   back
/// @param gcFence null if the record was not rewritten
/// @param source set by cross-cluster replication clients
@SuppressWarnings("ArrayRecordComponent") // read once, from the engine into a response
public record WriteRecord(
    Kind kind,
    long startTs,
    byte @Nullable [] shortValue,
    boolean hasOverlappedRollback,
    @Nullable Long gcFence,
    LastChange lastChange,
    long source) {
  /// The longest value, in bytes, that is inlined in locks and write records.
  public static final int SHORT_VALUE_MAX = 255;

  private static final int VARINT_BYTES_MAX = 10;
  private static final byte[] PROTECTED = {'p'};

  /// The write type.
  public enum Kind {
    PUT('P'),
    DELETE('D'),
    LOCK('L'),
    ROLLBACK('R');

    private final byte code;

    Kind(char code) {
      this.code = (byte) code;
    }

    /// Whether it changes the key's value.
    public boolean isChange() {
      return this == PUT || this == DELETE;
    }
  }

  /// A record without optional fields other than the value.
  public static WriteRecord of(Kind kind, long startTs, byte @Nullable [] shortValue) {
    return new WriteRecord(kind, startTs, shortValue, false, null, LastChange.UNKNOWN, 0);
  }

  /// A rollback record. A protected one stays until GC; others may be collapsed by newer ones.
  public static WriteRecord rollback(long startTs, boolean isProtected) {
    return of(Kind.ROLLBACK, startTs, isProtected ? PROTECTED : null);
  }

  /// Whether this is a protected rollback.
  public boolean isProtected() {
    return kind == Kind.ROLLBACK
        && shortValue != null
        && shortValue.length == 1
        && shortValue[0] == PROTECTED[0];
  }

  /// A copy marked with an overlapped rollback.
  public WriteRecord withOverlappedRollback(@Nullable Long newGcFence) {
    return new WriteRecord(kind, startTs, shortValue, true, newGcFence, lastChange, source);
  }

  public WriteRecord withLastChange(LastChange change) {
    return new WriteRecord(
        kind, startTs, shortValue, hasOverlappedRollback, gcFence, change, source);
  }

  public WriteRecord withSource(long txnSource) {
    return new WriteRecord(
        kind, startTs, shortValue, hasOverlappedRollback, gcFence, lastChange, txnSource);
  }

  /// Whether the GC fence lets a read at `timestamp` use this record as the newest version.
  public boolean isValidAt(long timestamp) {
    return gcFence == null || gcFence == 0 || Timestamps.isAfter(gcFence, timestamp);
  }

  public byte[] encode() {
    var out = new RecordOutput(32 + (shortValue == null ? 0 : shortValue.length));
    out.putByte(kind.code).putVarint(startTs);
    if (shortValue != null) {
      out.putByte('v').putShort(shortValue);
    }
    if (hasOverlappedRollback) {
      out.putByte('R');
    }
    if (gcFence != null) {
      out.putByte('F').putLong(gcFence);
    }
    if (!lastChange.equals(LastChange.UNKNOWN)) {
      out.putByte('l').putLong(lastChange.timestamp()).putVarint(lastChange.versions());
    }
    if (source != 0) {
      out.putByte('S').putVarint(source);
    }
    return out.toArray();
  }

  /// Decodes the record stored under the key `version`. Throws [RecordException].
  public static WriteRecord decode(byte[] version, byte[] bytes) {
    var in = new RecordInput("write record", version, bytes);
    var kind = kind(in);
    long startTs = in.varint();
    byte[] shortValue = null;
    boolean hasOverlappedRollback = false;
    Long gcFence = null;
    var lastChange = LastChange.UNKNOWN;
    long source = 0;
    while (in.hasMore()) {
      byte tag = in.next();
      switch (tag) {
        case 'v' -> shortValue = in.shortBytes();
        case 'R' -> hasOverlappedRollback = true;
        case 'F' -> gcFence = in.fixed();
        case 'l' -> lastChange = new LastChange(in.fixed(), in.varint());
        case 'S' -> source = in.varint();
        default -> throw in.unknownTag(tag);
      }
    }
    return new WriteRecord(
        kind, startTs, shortValue, hasOverlappedRollback, gcFence, lastChange, source);
  }

  /// Like [#decode], but returns null for a corrupt record.
  public static @Nullable WriteRecord tryDecode(byte[] version, byte[] bytes) {
    try {
      return decode(version, bytes);
    } catch (RecordException _) {
      return null;
    }
  }

  /// If the bytes from `start` to `end` are a put with a short value and no other field, which is
  /// the usual record, the offset of the value; otherwise -1. The value reaches to `end`.
  public static int plainValueStart(byte[] bytes, int start, int end) {
    int at = start + 1;
    while (at < end && bytes[at] < 0) {
      at++;
    }
    int valueStart = at + 3;
    return valueStart <= end
            && at - start <= VARINT_BYTES_MAX
            && bytes[start] == Kind.PUT.code
            && bytes[at + 1] == 'v'
            && Byte.toUnsignedInt(bytes[at + 2]) == end - valueStart
        ? valueStart
        : -1;
  }

  private static final Kind[] KINDS = Kind.values();

  private static Kind kind(RecordInput in) {
    byte code = in.next();
    for (var kind : KINDS) {
      if (kind.code == code) {
        return kind;
      }
    }
    throw in.unknownTag(code);
  }
}
