package dev.cairn.backup.storage;

import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Where a backup is stored and how it is encrypted.
///
/// @param url a directory or an `s3://` URL, whose query may hold credentials
/// @param keyFile the path of the encryption key, or empty for no encryption
public record StorageConfig(String url, String keyFile) {
  private static final String LOCAL = "local://";

  /// The URL without its query and user information, for logs and status.
  public String redactedUrl() {
    return isLocal() ? url : url.replaceFirst("(?s)[?&#=].*", "").replaceFirst("(?s)://.*@", "://");
  }

  /// The URL without its query. Unlike [#redactedUrl], it keeps any character of an S3 prefix, so
  /// it throws [StorageException] if an S3 URL is invalid.
  public String location() {
    if (!url.startsWith(S3Url.SCHEME)) {
      return redactedUrl();
    }
    var _ = S3Url.parseWithAnyPrefix(url);
    return url.substring(0, url.length() - query().length());
  }

  /// Whether it has an S3 prefix that only the backups of other programs may have. Throws
  /// [StorageException] if an S3 URL is invalid.
  public boolean hasForeignPrefix() {
    if (!url.startsWith(S3Url.SCHEME)) {
      return false;
    }
    var _ = S3Url.parseWithAnyPrefix(url);
    try {
      var _ = S3Url.parse(url);
      return false;
    } catch (StorageException _) {
      return true;
    }
  }

  /// A copy whose paths do not depend on the working directory.
  public StorageConfig toAbsolute() {
    var path = localPath();
    return new StorageConfig(
        isLocal() && !path.isEmpty() ? LOCAL + absolute(path) : url,
        keyFile.isEmpty() ? "" : absolute(keyFile));
  }

  /// The storage in the directory `path` of this one; this one if `path` is empty.
  public StorageConfig resolve(String path) {
    if (path.isEmpty()) {
      return this;
    }
    var base = url.substring(0, url.length() - query().length());
    return new StorageConfig(base + (base.endsWith("/") ? "" : "/") + path + query(), keyFile);
  }

  /// The storage at `location`, a URL without parameters, with this key. If both are in S3, it also
  /// has these parameters.
  public StorageConfig withLocation(String location) {
    return new StorageConfig(
        location + (location.startsWith(S3Url.SCHEME) ? query() : ""), keyFile);
  }

  /// The S3 server that the URL names; empty for a directory and for AWS. Throws [StorageException]
  /// if the URL is invalid.
  public String endpoint() {
    var endpoint = url.startsWith(S3Url.SCHEME) ? S3Url.parse(url).endpoint() : null;
    return endpoint == null ? "" : endpoint.toString();
  }

  /// Whether it has a key file, or asks S3 for server-side encryption. The URL need not be valid.
  public boolean isEncrypted() {
    return !keyFile.isEmpty() || query().matches("(?s).*[?&]sse=[^&].*");
  }

  /// The parameters for server-side encryption, in one spelling; empty without any.
  public String serverSideEncryption() {
    return Stream.of(query().split("[?&]"))
        .filter(parameter -> parameter.startsWith("sse"))
        .sorted()
        .collect(Collectors.joining("&"));
  }

  /// With its `?`, or empty.
  private String query() {
    return url.startsWith(S3Url.SCHEME) && url.contains("?") ? url.substring(url.indexOf('?')) : "";
  }

  String localPath() {
    return url.startsWith(LOCAL) ? url.substring(LOCAL.length()) : url;
  }

  /// A mistyped S3 URL must not become a directory whose name has the credentials.
  boolean isLocal() {
    return url.startsWith(LOCAL)
        || !(url.contains("://") || url.contains("?") || url.startsWith("s3:"));
  }

  private static String absolute(String path) {
    return Path.of(path).toAbsolutePath().normalize().toString();
  }

  @Override
  public String toString() {
    return redactedUrl();
  }
}
