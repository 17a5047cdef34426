package dev.cairn.server.handler;

import dev.cairn.engine.replicated.RawFormat;
import kvproto.kvrpcpb.APIVersion;
import kvproto.kvrpcpb.Context;

/// Builds the error for an API version mismatch.
public final class ApiVersions {
  private ApiVersions() {}

  /// The message for a request whose API version this store does not serve, in TiKV's wording.
  public static String mismatch(String command, RawFormat store, Context context) {
    var requested = context.getApiVersion();
    return "Api version in request does not match with TiKV storage, cmd: "
        + command
        + ", storage: "
        + store
        + ", request: "
        + (requested == APIVersion.UNRECOGNIZED ? context.getApiVersionValue() : requested);
  }
}
