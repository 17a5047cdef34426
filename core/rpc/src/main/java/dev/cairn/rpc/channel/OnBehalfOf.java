package dev.cairn.rpc.channel;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.ClientInterceptor;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import org.jspecify.annotations.Nullable;

/// The header with which a client of the role `proxy` names the caller whose rights a store must
/// apply.
public final class OnBehalfOf {
  private static final Metadata.Key<byte[]> HEADER =
      Metadata.Key.of("cairn-on-behalf-of-bin", Metadata.BINARY_BYTE_MARSHALLER);

  private OnBehalfOf() {}

  /// Adds the header to every call.
  public static ClientInterceptor interceptor(String name) {
    var headers = new Metadata();
    headers.put(HEADER, name.getBytes(UTF_8));
    return MetadataUtils.newAttachHeadersInterceptor(headers);
  }

  /// Null if the call has no such header.
  public static @Nullable String name(Metadata headers) {
    byte[] name = headers.get(HEADER);
    return name == null ? null : new String(name, UTF_8);
  }
}
