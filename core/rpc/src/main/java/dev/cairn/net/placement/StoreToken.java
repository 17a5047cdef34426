package dev.cairn.net.placement;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;

/// A secret by which a store process proves to PD that it serves the store's registered address.
///
/// The store sends the token to PD, and shows its SHA-256 digest to any caller of that address.
/// Both travel in fields that the .proto files do not declare, which older members skip:
///
/// ```
/// 50201 token    in LogTaskHeartbeatRequest
/// 50202 digest   in GetLastFlushTSOfRegionResponse
/// ```
public final class StoreToken {
  private static final int TOKEN = 50_201;
  private static final int DIGEST = 50_202;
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
  public static StoreToken in(Message request) {
    return new StoreToken(field(request, TOKEN));
  }

  /// The digest in `response`; empty if the store is of a release without tokens.
  public static ByteString digestIn(Message response) {
    return field(response, DIGEST);
  }

  /// The fields that carry the token.
  public UnknownFieldSet tokenFields() {
    return fields(TOKEN, token);
  }

  /// The fields that carry the digest.
  public UnknownFieldSet digestFields() {
    return fields(DIGEST, digest());
  }

  /// The digest, which is not secret.
  public ByteString digest() {
    try {
      return ByteString.copyFrom(MessageDigest.getInstance("SHA-256").digest(token.toByteArray()));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this JDK has no SHA-256", e);
    }
  }

  private static UnknownFieldSet fields(int number, ByteString value) {
    return UnknownFieldSet.newBuilder()
        .addField(number, UnknownFieldSet.Field.newBuilder().addLengthDelimited(value).build())
        .build();
  }

  private static ByteString field(Message message, int number) {
    var values = message.getUnknownFields().getField(number).getLengthDelimitedList();
    return values.isEmpty() ? ByteString.EMPTY : values.get(values.size() - 1);
  }
}
