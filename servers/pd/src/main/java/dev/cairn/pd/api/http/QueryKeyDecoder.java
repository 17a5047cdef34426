package dev.cairn.pd.api.http;

import com.linecorp.armeria.server.ServiceRequestContext;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.Percent;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;

/// Decodes binary keys from a query string. Keys need not be valid text, so they are read from the
/// raw query: `%HH` is any byte and `+` is a space. With `format=hex` they are hexadecimal.
final class QueryKeyDecoder {
  private final Map<String, String> escaped = new HashMap<>();
  private final boolean hex;

  private QueryKeyDecoder(String query, boolean hex) {
    this.hex = hex;
    for (var part : query.split("&", -1)) {
      int equals = part.indexOf('=');
      if (equals > 0) {
        escaped.putIfAbsent(part.substring(0, equals), part.substring(equals + 1));
      }
    }
  }

  static QueryKeyDecoder of(ServiceRequestContext context) {
    var query = context.query();
    return new QueryKeyDecoder(
        query == null ? "" : query, "hex".equals(context.queryParams().get("format")));
  }

  /// For a route whose keys are always hexadecimal.
  static QueryKeyDecoder ofHex(ServiceRequestContext context) {
    return new QueryKeyDecoder(Objects.requireNonNullElse(context.query(), ""), /* hex= */ true);
  }

  /// The key in parameter `name`, or the empty key if it is absent.
  Key parameter(String name) {
    return decode(escaped.getOrDefault(name, ""));
  }

  /// Decodes a raw, still escaped value.
  Key decode(String text) {
    byte[] decoded = Percent.decode(text.replace("+", "%20"));
    return hex ? parseHex(new String(decoded, StandardCharsets.UTF_8)) : Key.of(decoded);
  }

  static Key parseHex(String digits) {
    try {
      return Key.of(HexFormat.of().parseHex(digits));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("key should be in hex format, not '" + digits + "'", e);
    }
  }
}
