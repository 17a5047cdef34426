package dev.cairn.backup.storage;

import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A parsed `s3://bucket/prefix?name=value&...` URL. Errors never quote the URL, because a typing
/// mistake can put a secret in any part of it.
///
/// @param prefix empty, or ends with `/`
/// @param credentials null to use the SDK's default chain
record S3Url(
    String bucket,
    String prefix,
    @Nullable URI endpoint,
    @Nullable String region,
    @Nullable Credentials credentials,
    boolean pathStyle,
    S3WriteOptions writeOptions) {
  static final String SCHEME = "s3://";

  private static final List<String> PARAMETERS =
      List.of(
          "endpoint",
          "region",
          "access-key",
          "secret-access-key",
          "session-token",
          "force-path-style",
          "sse",
          "sse-kms-key-id");
  private static final Pattern BUCKET = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{2,254}");
  private static final Pattern ENDPOINT =
      Pattern.compile("https?://([A-Za-z0-9.-]+|\\[[0-9A-Fa-f:.]+])(:\\d{1,5})?(/[\\w./-]*)?");

  /// Credentials that the URL contains.
  record Credentials(String accessKey, String secretKey, @Nullable String sessionToken) {
    @Override
    public String toString() {
      return "(redacted)";
    }
  }

  static S3Url parse(String url) {
    return parse(url, S3Url::prefix);
  }

  /// Parses a URL whose prefix is as BR accepts it: any characters, with percent escapes.
  static S3Url parseWithAnyPrefix(String url) {
    return parse(
        url,
        path -> {
          // BR also accepts these spellings of a parameter.
          var normalized = path.toLowerCase(Locale.ROOT).replace('_', '-');
          // "sse=" holds no secret, and ends ordinary words.
          if (PARAMETERS.stream()
              .anyMatch(name -> !name.equals("sse") && normalized.contains(name + "="))) {
            throw invalid("parameters must follow a '?'");
          }
          return anyPrefix(unescape("the prefix", path));
        });
  }

  private static S3Url parse(String url, UnaryOperator<String> toPrefix) {
    String[] pathAndQuery = url.substring(SCHEME.length()).split("\\?", 2);
    String[] bucketAndPrefix = pathAndQuery[0].split("/", 2);
    checkBucket(bucketAndPrefix[0]);
    var query = parameters(pathAndQuery.length == 1 ? "" : pathAndQuery[1]);
    var prefix = toPrefix.apply(bucketAndPrefix.length == 1 ? "" : bucketAndPrefix[1]);
    return of(bucketAndPrefix[0], prefix, query);
  }

  private static void checkBucket(String bucket) {
    if (!BUCKET.matcher(bucket).matches()) {
      throw invalid("expected a bucket name, as in s3://BUCKET/PREFIX");
    }
  }

  /// @param query the decoded parameters
  static S3Url of(String bucket, String prefix, Map<String, String> query) {
    checkBucket(bucket);
    var endpoint = endpoint(query.get("endpoint"));
    var region = query.get("region");
    if (region != null && !region.matches("[A-Za-z0-9-]+")) {
      throw invalid("region may contain only letters, digits and hyphens");
    }
    // Servers other than AWS seldom have a DNS name for each bucket.
    var pathStyle = query.getOrDefault("force-path-style", String.valueOf(endpoint != null));
    if (!pathStyle.equals("true") && !pathStyle.equals("false")) {
      throw invalid("force-path-style must be true or false");
    }
    return new S3Url(
        bucket,
        prefix,
        endpoint,
        region == null && endpoint != null ? "us-east-1" : region,
        credentials(query),
        pathStyle.equals("true"),
        encryption(query.get("sse"), query.get("sse-kms-key-id")));
  }

  private static S3WriteOptions encryption(@Nullable String sse, @Nullable String kmsKeyId) {
    if (sse != null && !List.of("AES256", "aws:kms", "aws:kms:dsse").contains(sse)) {
      throw invalid("sse must be AES256, aws:kms or aws:kms:dsse");
    }
    if (kmsKeyId != null && (sse == null || !sse.startsWith("aws:kms"))) {
      throw invalid("sse-kms-key-id needs sse=aws:kms");
    }
    return new S3WriteOptions(null, null, sse, kmsKeyId);
  }

  /// Like BR, ignores slashes at both ends.
  static String anyPrefix(String path) {
    var trimmed = path.replaceAll("\\A/+|/+\\z", "");
    return trimmed.isEmpty() ? "" : trimmed + "/";
  }

  private static String prefix(String path) {
    var trimmed = path.endsWith("/") ? path.substring(0, path.length() - 1) : path;
    if (!path.isEmpty() && !ObjectRules.isName(trimmed)) {
      throw invalid(
          "the prefix must be a path of letters, digits, '.', '_' and '-', and parameters must"
              + " follow a '?'");
    }
    return path.isEmpty() ? "" : trimmed + "/";
  }

  private static Map<String, String> parameters(String query) {
    var parameters = new HashMap<String, String>();
    String[] pairs = query.isEmpty() ? new String[0] : query.split("&", -1);
    for (int i = 0; i < pairs.length; i++) {
      String[] pair = pairs[i].split("=", 2);
      if (!PARAMETERS.contains(pair[0])) {
        throw invalid(
            "parameter %d is unknown; the parameters are %s"
                .formatted(i + 1, String.join(", ", PARAMETERS)));
      }
      if (parameters.put(pair[0], decode(pair[0], pair.length == 1 ? "" : pair[1])) != null) {
        throw invalid(pair[0] + " is given twice");
      }
    }
    return parameters;
  }

  private static String unescape(String name, String encoded) {
    if (Pattern.compile("%(?!\\p{XDigit}{2})").matcher(encoded).find()) {
      throw invalid(name + " has an invalid percent escape");
    }
    // Secret keys often contain '+', and never a space.
    return URLDecoder.decode(encoded.replace("+", "%2B"), StandardCharsets.UTF_8);
  }

  private static String decode(String name, String encoded) {
    return printable(name, unescape(name, encoded));
  }

  /// Returns the value of the parameter `name` if it can be part of an HTTP header.
  static String printable(String name, String value) {
    if (!value.matches("\\p{Graph}+")) {
      throw invalid(name + " needs a value of printable ASCII characters without spaces");
    }
    return value;
  }

  private static @Nullable URI endpoint(@Nullable String text) {
    if (text == null) {
      return null;
    }
    var expected = "endpoint must be http://HOST[:PORT] or https://HOST[:PORT]";
    if (!ENDPOINT.matcher(text).matches()) {
      throw invalid(expected);
    }
    try {
      var endpoint = URI.create(text);
      if (endpoint.getHost() == null || endpoint.getPort() > 65_535) {
        throw invalid(expected);
      }
      return endpoint;
    } catch (IllegalArgumentException e) {
      throw new StorageException("invalid S3 URL: " + expected, e);
    }
  }

  private static @Nullable Credentials credentials(Map<String, String> query) {
    var accessKey = query.get("access-key");
    var secretKey = query.get("secret-access-key");
    var sessionToken = query.get("session-token");
    if (accessKey != null && secretKey != null) {
      return new Credentials(accessKey, secretKey, sessionToken);
    }
    if (accessKey != null || secretKey != null || sessionToken != null) {
      throw invalid("credentials need both access-key and secret-access-key");
    }
    return null;
  }

  private static StorageException invalid(String reason) {
    return new StorageException("invalid S3 URL: " + reason);
  }

  /// The bucket and prefix, for messages.
  String location() {
    return SCHEME + (bucket + "/" + prefix).replaceFirst("/$", "");
  }
}
