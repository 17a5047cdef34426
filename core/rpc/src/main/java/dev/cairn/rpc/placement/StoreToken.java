package dev.cairn.rpc.placement;

import com.google.protobuf.ByteString;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import kvproto.cairnpb.BackupScheduleHeartbeatRequest;
import kvproto.cairnpb.LogTaskHeartbeatRequest;

/// A secret by which a store process proves to PD that it serves the store's registered address.
///
/// The store sends the token to PD, and shows its SHA-256 digest to any caller of that address.
public final class StoreToken {
  private static final int TOKEN_BYTES = 32;

  private final ByteString token;

  private StoreToken(ByteString token) {
    this.token = token;
  }

  /// A new token that cannot be guessed.
  public static StoreToken random() {
    byte[] token = new byte[TOKEN_BYTES];
    new SecureRandom().nextBytes(token);
    return new StoreToken(ByteString.copyFrom(token));
  }

  /// The token in `request`; an empty one if there is none.
  public static StoreToken in(LogTaskHeartbeatRequest request) {
    return new StoreToken(request.getStoreToken());
  }

  /// Returns `request` with the token.
  public LogTaskHeartbeatRequest addTo(LogTaskHeartbeatRequest request) {
    return request.toBuilder().setStoreToken(token).build();
  }

  /// The token in `request`; an empty one if there is none.
  public static StoreToken in(BackupScheduleHeartbeatRequest request) {
    return new StoreToken(request.getStoreToken());
  }

  /// Returns `request` with the token.
  public BackupScheduleHeartbeatRequest addTo(BackupScheduleHeartbeatRequest request) {
    return request.toBuilder().setStoreToken(token).build();
  }

  /// The digest, which is not secret.
  public ByteString digest() {
    try {
      return ByteString.copyFrom(MessageDigest.getInstance("SHA-256").digest(token.toByteArray()));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this JDK has no SHA-256", e);
    }
  }
}
