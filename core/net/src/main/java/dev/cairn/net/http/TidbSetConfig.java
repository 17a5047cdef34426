package dev.cairn.net.http;

import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Recognizes the POST of TiDB's `SET CONFIG` statement. TiDB ignores the body of a successful
/// response, and shows that of an error as a warning. So a change that is accepted but not in
/// effect must look like an error to TiDB, and to no other caller.
public final class TidbSetConfig {
  /// The status with which to make TiDB warn.
  public static final int WARNING_STATUS = 409;

  private TidbSetConfig() {}

  /// TiDB uses Go's HTTP client and adds no header. Cairn's commands and pd-ctl send a content
  /// type, and PD's client library, which BR and Lightning use, sends a caller id.
  ///
  /// @param header returns the request's header of a lower-case name, or null
  public static boolean isSender(Function<String, @Nullable String> header) {
    var agent = header.apply("user-agent");
    return agent != null
        && agent.startsWith("Go-http-client/")
        && header.apply("content-type") == null
        && header.apply("x-caller-id") == null;
  }
}
