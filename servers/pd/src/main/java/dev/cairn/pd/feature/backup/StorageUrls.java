package dev.cairn.pd.feature.backup;

import java.util.Arrays;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Removes secrets from the URLs of backup storages, which PD never opens.
final class StorageUrls {
  /// The parameters that are known not to be secret.
  private static final Pattern PUBLIC_PARAMETER =
      Pattern.compile("(endpoint|region|force-path-style|sse|sse-kms-key-id)=[^@?=]*");

  private StorageUrls() {}

  /// Removes all that may be secret, and keeps the parameters that find the storage or ask for its
  /// encryption.
  static String withoutCredentials(String url) {
    if (isLocal(url)) {
      return url;
    }
    var query =
        Arrays.stream(url.replaceFirst("^[^?]*\\??", "").split("&"))
            .filter(PUBLIC_PARAMETER.asMatchPredicate())
            .collect(Collectors.joining("&"));
    return location(url) + (query.isEmpty() ? "" : "?" + query);
  }

  /// Removes the query and the user information. A typing mistake can put a secret after another
  /// separator than `?`.
  static String location(String url) {
    return isLocal(url)
        ? url
        : url.replaceFirst("(?s)[?&#=].*", "").replaceFirst("(?s)://.*@", "://");
  }

  private static boolean isLocal(String url) {
    return url.startsWith("local://")
        || !(url.contains("://") || url.contains("?") || url.startsWith("s3:"));
  }
}
