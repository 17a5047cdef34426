package dev.cairn.tools.replicate;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.Printable;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.client.error.RejectedException;
import dev.cairn.net.json.Json;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// How far a standby has come. It is the value of one of the standby's keys. Release 0.3 wrote
/// version 1.
///
/// ```
/// state    = "cairn-replication " ("1 " position [" gap"] | "2 " position "\n" details ["\n" value])
/// position = primary " " checkpoint " " ("complete" | "copying:" hex)
/// details  = {"gap"?, "difference"?, "heartbeat"?: {"primary", "standby", "obstacle", "failed"},
///             "coverage"?: {"raw", "rawCheckpoint", "caveats", "omissions"?}}
/// ```
///
/// @param primary see [Standby#identity]
/// @param checkpoint the primary's timestamp at which the copied keys equal its own
/// @param nextKey the first key that is not copied yet; null once all are
/// @param userValue what a user has written to the same key of the primary. The cut-over puts it in
///   the state's place.
/// @param gap why no feed can bring all changes after the checkpoint
/// @param difference what the last comparison found
/// @param heartbeat null until a replicator of a release after 0.3 has written
record ReplicationState(
    String primary,
    long checkpoint,
    @Nullable Key nextKey,
    @Nullable ByteString userValue,
    @Nullable String gap,
    @Nullable String difference,
    @Nullable Heartbeat heartbeat,
    Coverage coverage) {
  private static final ByteString MARK = ByteString.copyFromUtf8("cairn-replication ");
  private static final String VERSION_1_GAP = "the primary had a change outside transactions";
  private static final Pattern FORMAT =
      Pattern.compile(
          "cairn-replication ([12]) ([-0-9a-f]+) ([1-9][0-9]{0,17}|[1-8][0-9]{18}) (?:complete|copying:((?:[0-9a-f]{2})*+))(?:( gap)|\n([^\n]++)(?:\n(.*+))?)?",
          Pattern.DOTALL);

  /// Tells a state, of any version, from a user's value.
  static boolean isState(ByteString value) {
    return value.startsWith(MARK);
  }

  /// The user's part of a value of the state's key. A primary that is itself a standby has a state
  /// there.
  static @Nullable ByteString userValueOf(Optional<byte[]> value) {
    var bytes = value.map(ByteString::copyFrom).orElse(null);
    return bytes == null || isState(bytes) ? null : bytes;
  }

  static ReplicationState decode(byte[] value) {
    // In this encoding, an offset in the text is also one in the bytes.
    var parts = FORMAT.matcher(new String(value, StandardCharsets.ISO_8859_1));
    if (!parts.matches() || parts.group(1).equals("1") != (parts.group(6) == null)) {
      throw damaged(null);
    }
    var details =
        parts.group(6) == null
            ? Json.MAPPER
                .createObjectNode()
                .put("gap", parts.group(5) == null ? null : VERSION_1_GAP)
            : parse(new String(value, parts.start(6), parts.end(6) - parts.start(6), UTF_8));
    var beat = details.path("heartbeat");
    return new ReplicationState(
        parts.group(2),
        Long.parseLong(parts.group(3)),
        parts.group(4) == null ? null : Key.of(HexFormat.of().parseHex(parts.group(4))),
        parts.start(7) < 0 ? null : ByteString.copyFrom(value).substring(parts.start(7)),
        details.path("gap").textValue(),
        details.path("difference").textValue(),
        beat.isMissingNode()
            ? null
            : new Heartbeat(
                beat.path("primary").asLong(),
                beat.path("standby").asLong(),
                beat.path("obstacle").asText(),
                beat.path("failed").asBoolean()),
        decodeCoverage(details.path("coverage")));
  }

  private static Coverage decodeCoverage(JsonNode json) {
    try {
      return Coverage.decode(json);
    } catch (IllegalArgumentException e) {
      throw damaged(e);
    }
  }

  private static JsonNode parse(String details) {
    try {
      return Json.MAPPER.readTree(details);
    } catch (JsonProcessingException e) {
      throw damaged(e);
    }
  }

  private static RejectedException damaged(@Nullable Throwable cause) {
    return new RejectedException(
        "the standby's replication state is damaged or from a later release", cause);
  }

  /// Uses version 1 where that holds everything.
  byte[] encode() {
    var position =
        primary
            + " "
            + checkpoint
            + (nextKey == null
                ? " complete"
                : " copying:" + HexFormat.of().formatHex(nextKey.bytes()));
    if (userValue == null
        && difference == null
        && heartbeat == null
        && coverage.equals(Coverage.NONE)
        && (gap == null || gap.equals(VERSION_1_GAP))) {
      return ("cairn-replication 1 " + position + (gap == null ? "" : " gap")).getBytes(UTF_8);
    }
    var details = Json.MAPPER.createObjectNode();
    if (gap != null) {
      details.put("gap", gap);
    }
    if (difference != null) {
      details.put("difference", difference);
    }
    if (heartbeat != null) {
      details
          .putObject("heartbeat")
          .put("primary", heartbeat.primaryTs())
          .put("standby", heartbeat.standbyTs())
          .put("obstacle", heartbeat.obstacle())
          .put("failed", heartbeat.hasFailed());
    }
    if (!coverage.equals(Coverage.NONE)) {
      coverage.encode(details.putObject("coverage"));
    }
    var text = "cairn-replication 2 " + position + "\n" + details;
    return userValue == null
        ? text.getBytes(UTF_8)
        : ByteString.copyFromUtf8(text + "\n").concat(userValue).toByteArray();
  }

  ReplicationState at(long timestamp, @Nullable Key next, @Nullable ByteString value) {
    return new ReplicationState(
        primary, timestamp, next, value, gap, difference, heartbeat, coverage);
  }

  ReplicationState withGap(String cause) {
    return new ReplicationState(
        primary, checkpoint, nextKey, userValue, cause, difference, heartbeat, coverage);
  }

  ReplicationState withDifference(@Nullable String found) {
    return new ReplicationState(
        primary, checkpoint, nextKey, userValue, gap, found, heartbeat, coverage);
  }

  ReplicationState withHeartbeat(Heartbeat beat) {
    return new ReplicationState(
        primary, checkpoint, nextKey, userValue, gap, difference, beat, coverage);
  }

  ReplicationState withCoverage(Coverage current) {
    return new ReplicationState(
        primary, checkpoint, nextKey, userValue, gap, difference, heartbeat, current);
  }

  /// Whether the two describe the same data.
  boolean hasPositionOf(ReplicationState other) {
    return primary.equals(other.primary)
        && checkpoint == other.checkpoint
        && Objects.equals(nextKey, other.nextKey);
  }

  boolean isCopied(Key key) {
    return nextKey == null || key.compareTo(nextKey) < 0;
  }

  /// Whether the standby has everything up to `timestamp`.
  boolean hasReached(long timestamp) {
    return nextKey == null
        && checkpoint >= timestamp
        && (!coverage.followsRawKeys() || coverage.rawCheckpoint() >= timestamp);
  }

  /// Whether the first copy of the transactional or the raw keys is incomplete.
  boolean isCopying() {
    return !hasReached(1);
  }

  /// Throws [RejectedException] unless the first copy of the transactional keys is complete.
  void requireCopied() {
    if (nextKey != null) {
      throw new RejectedException(
          "the first copy is incomplete, so the standby has no consistent state", null);
    }
  }

  /// The error for a state with a gap.
  RejectedException cannotResume() {
    return new RejectedException(
        "the standby " + describe() + "; " + StandbyStatus.KEEP_ADVICE, null);
  }

  /// Whether it is known to differ or to lack a change.
  boolean isBroken() {
    return gap != null || difference != null;
  }

  static String describe(long timestamp) {
    return timestamp + " (" + Timestamps.toInstant(timestamp) + ")";
  }

  /// Like [#describe()], with the raw keys.
  String summarize() {
    long raw = coverage.rawCheckpoint();
    return describe() + (raw == 0 ? "" : "; raw keys up to " + describe(raw));
  }

  /// One line for an operator.
  String describe() {
    var time = describe(checkpoint);
    if (gap != null) {
      return "cannot resume after %s: %s%s"
          .formatted(time, gap, difference == null ? "" : "; it also differs: " + difference);
    }
    if (difference != null) {
      return "differs from the primary: " + difference + "; checkpoint " + time;
    }
    return nextKey != null
        ? "copying, not consistent yet; next key " + Printable.of(nextKey.bytes())
        : "consistent at " + time;
  }
}
