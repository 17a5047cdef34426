package dev.cairn.dashboard;

import com.google.protobuf.ByteString;
import com.linecorp.armeria.common.QueryParams;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.RegionBounds;
import java.util.List;
import java.util.regex.Pattern;

/// The parameters of an API request, and whether its response may show keys. A bad parameter throws
/// [IllegalArgumentException].
public final class ViewRequest {
  /// User data as [dev.cairn.base.bytes.Printable#marked] encloses it. The text may have been cut
  /// before the end mark.
  private static final Pattern MARKED = Pattern.compile("‹([^›]*)›?");

  /// Stores report only this much of a key.
  private static final int REPORTED_KEY_BYTES_MAX = 128;

  private final QueryParams parameters;
  private final boolean redacted;

  ViewRequest(QueryParams parameters, boolean redacted) {
    this.parameters = parameters;
    this.redacted = redacted;
  }

  /// The parameter, or `fallback` if it is absent or empty.
  public String text(String name, String fallback) {
    var value = parameters.get(name, "");
    return value.isEmpty() ? fallback : value;
  }

  /// The parameter as a number from `min` to `max`, or `fallback` if it is absent.
  public int integer(String name, int fallback, int min, int max) {
    var text = text(name, Integer.toString(fallback));
    if (!text.matches("[0-9]{1,9}")
        || Integer.parseInt(text) < min
        || Integer.parseInt(text) > max) {
      throw new IllegalArgumentException(
          "%s must be a number from %d to %d, not '%s'".formatted(name, min, max, text));
    }
    return Integer.parseInt(text);
  }

  /// The parameter as an id. It is required.
  public long id(String name) {
    var text = text(name, "").strip();
    try {
      return Long.parseUnsignedLong(text);
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException(name + " must be a decimal id, not '" + text + "'", e);
    }
  }

  /// Whether the response must not reveal keys.
  public boolean isRedacted() {
    return redacted;
  }

  /// Ascending boundaries for display. The empty key holds no user data and is never redacted.
  public List<KeyJson> keys(List<Key> boundaries) {
    boolean decodes = RegionBounds.decodeInOrder(boundaries);
    return boundaries.stream()
        .map(key -> redacted && !key.isEmpty() ? KeyJson.REDACTED : KeyJson.of(key, decodes))
        .toList();
  }

  /// A key from a store's report. A store that redacts keys sends an empty one.
  KeyJson reportedKey(ByteString key) {
    if (redacted || key.isEmpty()) {
      return KeyJson.REDACTED;
    }
    var shown = KeyJson.of(Key.of(key.toByteArray()), false);
    return new KeyJson(shown.text(), shown.hex(), false, key.size() >= REPORTED_KEY_BYTES_MAX);
  }

  /// A message from another node for display. It may quote a key without marking it, so redaction
  /// hides all of it.
  String reported(String text) {
    return redacted && !text.isEmpty() ? "details hidden because keys are redacted" : message(text);
  }

  /// A message for display, without the keys that it quotes if they are redacted.
  public String message(String text) {
    return MARKED.matcher(Wording.plain(text)).replaceAll(redacted ? "?" : "$1");
  }
}
