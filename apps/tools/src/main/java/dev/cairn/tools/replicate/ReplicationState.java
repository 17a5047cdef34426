package dev.cairn.tools.replicate;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.Printable;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.client.error.RejectedException;
import java.util.HexFormat;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// How far a standby has come. It is the value of one of the standby's keys.
///
/// ```
/// state = "cairn-replication 1 " primary " " checkpoint " " ("complete" | "copying:" hex) [" gap"]
/// ```
///
/// @param primary see [Standby#identity]
/// @param checkpoint the primary's timestamp at which the copied keys equal its own
/// @param nextKey the first key that is not copied yet; null once all are
/// @param hasGap whether the primary had a change after the checkpoint that no feed can bring
public record ReplicationState(
    String primary, long checkpoint, @Nullable Key nextKey, boolean hasGap) {
  private static final Pattern FORMAT =
      Pattern.compile(
          "cairn-replication 1 ([-0-9a-f]+) ([1-9][0-9]{0,17}|[1-8][0-9]{18}) (?:complete|copying:((?:[0-9a-f]{2})*+))( gap)?");

  static ReplicationState decode(byte[] value) {
    var parts = FORMAT.matcher(new String(value, UTF_8));
    if (!parts.matches()) {
      throw new RejectedException(
          "the standby's replication state is damaged or from a later release", null);
    }
    return new ReplicationState(
        parts.group(1),
        Long.parseLong(parts.group(2)),
        parts.group(3) == null ? null : Key.of(HexFormat.of().parseHex(parts.group(3))),
        parts.group(4) != null);
  }

  byte[] encode() {
    return ("cairn-replication 1 "
            + primary
            + " "
            + checkpoint
            + " "
            + (nextKey == null
                ? "complete"
                : "copying:" + HexFormat.of().formatHex(nextKey.bytes()))
            + (hasGap ? " gap" : ""))
        .getBytes(UTF_8);
  }

  boolean isCopied(Key key) {
    return nextKey == null || key.compareTo(nextKey) < 0;
  }

  /// Whether the standby has everything up to `timestamp`.
  boolean hasReached(long timestamp) {
    return nextKey == null && checkpoint >= timestamp;
  }

  /// One line for an operator.
  public String describe() {
    return nextKey != null
        ? "copying, not consistent yet; next key " + Printable.of(nextKey.bytes())
        : "consistent at " + checkpoint + " (" + Timestamps.toInstant(checkpoint) + ")";
  }

  /// The same, with the lag by this machine's clock.
  public String describeWithLag() {
    return describe()
        + (hasGap ? ", cannot resume" : "")
        + String.format(
            Locale.ROOT,
            ", lag %.1f s",
            Math.max(0, System.currentTimeMillis() - Timestamps.physicalMillis(checkpoint)) / 1e3);
  }
}
