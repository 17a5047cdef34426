package dev.cairn.rpc.placement;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// What PD knows of one of the [AccessTokens].
///
/// @param name whose data rights the token has
/// @param expires by PD's timestamps; null for never
public record AccessToken(String id, String name, @Nullable Instant expires) {
  /// How many characters of an id commands show, and need.
  public static final int SHORT_ID_LENGTH = 16;

  /// Who created a token, as the creating command reported it. Any admin can write this record, so
  /// it does not prove that a token was not made with a leaked key.
  ///
  /// @param name of the certificate; empty without one
  /// @param keyHash of the certificate's key; empty without one
  public record Creation(Instant time, String name, String keyHash) {}

  public static String shorten(String id) {
    return id.substring(0, Math.min(id.length(), SHORT_ID_LENGTH));
  }

  public boolean isExpiredAt(Instant now) {
    return expires != null && !now.isBefore(expires);
  }
}
