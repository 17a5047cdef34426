package dev.cairn.coprocessor.context;

import org.jspecify.annotations.Nullable;

/// A request cannot be executed: its plan is malformed, it needs something that Cairn lacks, it
/// meets data that cannot be decoded, or it exceeds a limit.
public final class RequestException extends RuntimeException {
  private RequestException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }

  public static RequestException malformed(String reason) {
    return new RequestException("malformed coprocessor request: " + reason, null);
  }

  public static RequestException malformed(String reason, Throwable cause) {
    return new RequestException("malformed coprocessor request: " + reason, cause);
  }

  /// @param feature for example `function Sysdate` or `collation gbk_bin`
  public static RequestException unsupported(String feature) {
    return new RequestException(
        feature + " is not supported by Cairn's coprocessor; see docs/develop/sql.md", null);
  }

  public static RequestException undecodable(String reason) {
    return new RequestException("undecodable data: " + reason, null);
  }

  public static RequestException undecodable(String reason, Throwable cause) {
    return new RequestException("undecodable data: " + reason, cause);
  }

  public static RequestException limitExceeded(String reason) {
    return new RequestException(reason, null);
  }

  /// This error, with the place where it was found.
  public RequestException in(String place) {
    return new RequestException(getMessage() + " (in " + place + ")", this);
  }
}
