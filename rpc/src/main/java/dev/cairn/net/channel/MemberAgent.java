package dev.cairn.net.channel;

import org.jspecify.annotations.Nullable;

/// The user agent of calls from stores and PD members. A server that is short of connections keeps
/// some for them. It grants no permission.
public final class MemberAgent {
  static final String NAME = "cairn-member";

  private MemberAgent() {}

  /// Whether a `user-agent` header is a member's. gRPC appends its own name to it.
  public static boolean matches(@Nullable String userAgent) {
    return userAgent != null && userAgent.startsWith(NAME);
  }
}
