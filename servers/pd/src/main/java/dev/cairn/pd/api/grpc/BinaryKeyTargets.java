package dev.cairn.pd.api.grpc;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;

/// Rewrites the request targets that carry percent-encoded keys to the equivalent ones with
/// `format=hex`. Armeria refuses a target with a control character such as `%00`, or with `../`,
/// and nearly every key of TiDB has the former.
final class BinaryKeyTargets {
  private static final String API = "/pd/api/v1/";
  private static final String KEY_IN_PATH = API + "region/key/";
  private static final Set<String> KEYS_IN_QUERY =
      Set.of(API + "regions/key", API + "stats/region");
  private static final Set<String> KEY_PARAMETERS = Set.of("key", "start_key", "end_key");
  private static final String HEX_FORMAT = "format=hex";

  private BinaryKeyTargets() {}

  /// `target` with its keys in hexadecimal; unchanged if it has none or is malformed.
  static String toHex(String target) {
    if (!target.startsWith(API)) {
      return target;
    }
    var parts = target.split("\\?", 2);
    var path = parts[0];
    var parameters = parts.length == 1 ? List.<String>of() : List.of(parts[1].split("&", -1));
    boolean hasKeys = path.startsWith(KEY_IN_PATH) || KEYS_IN_QUERY.contains(path);
    if (!hasKeys || parameters.contains(HEX_FORMAT)) {
      return target;
    }
    try {
      var query = new ArrayList<>(List.of(HEX_FORMAT));
      for (var parameter : parameters) {
        var pair = parameter.split("=", 2);
        boolean isKey = pair.length == 2 && KEY_PARAMETERS.contains(pair[0]);
        query.add(isKey ? pair[0] + "=" + hex(pair[1]) : parameter);
      }
      var newPath =
          path.startsWith(KEY_IN_PATH)
              ? KEY_IN_PATH + hex(path.substring(KEY_IN_PATH.length()))
              : path;
      return newPath + "?" + String.join("&", query);
    } catch (IllegalArgumentException _) {
      return target;
    }
  }

  /// Netty has read each byte of the target as one character.
  private static String hex(String escaped) {
    var hex = new StringBuilder();
    for (int i = 0; i < escaped.length(); i++) {
      int octet = escaped.charAt(i);
      if (octet == '%') {
        if (i + 3 > escaped.length()) {
          throw new IllegalArgumentException("incomplete escape");
        }
        octet = HexFormat.fromHexDigits(escaped, i + 1, i + 3);
        i += 2;
      } else if (octet == '+') {
        octet = ' ';
      }
      hex.append(HexFormat.of().toHexDigits((byte) octet));
    }
    return hex.toString();
  }
}
