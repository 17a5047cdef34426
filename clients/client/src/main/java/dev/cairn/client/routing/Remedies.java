package dev.cairn.client.routing;

import dev.cairn.base.format.TikvErrorTexts;

/// Adds what to do to the stores' errors about TTL and API versions, which have TiKV's wording.
public final class Remedies {
  private static final String USE_V2 =
      "a new cluster with API V2 (cairn playground --api-version 2, or storage.api-version = 2 and storage.enable-ttl = true)";

  private Remedies() {}

  /// Returns other errors unchanged.
  public static String appendTo(String error) {
    if (error.startsWith("ttl is not enabled")) {
      return error + "; for TTL and transactions together, use " + USE_V2;
    }
    boolean isMismatch = error.contains("does not match with TiKV storage");
    if ((isMismatch && error.contains("storage: V2"))
        || error.contains(TikvErrorTexts.API_V1_KEYS)) {
      return error
          + "; the stores use API V2, so name a keyspace: keyspace(\"DEFAULT\") or --keyspace DEFAULT";
    }
    if (!isMismatch) {
      return error;
    }
    return error
        + (error.endsWith("request: V2")
            ? "; name no keyspace, or use "
            : "; for TTL and transactions together, use ")
        + USE_V2;
  }
}
