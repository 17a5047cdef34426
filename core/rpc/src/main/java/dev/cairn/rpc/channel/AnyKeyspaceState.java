package dev.cairn.rpc.channel;

import io.grpc.ClientInterceptor;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;

/// The header with which a tool that copies a cluster asks the stores to serve keyspaces that are
/// not enabled. With roles, it counts only for a caller that may read all data.
public final class AnyKeyspaceState {
  private static final Metadata.Key<String> HEADER =
      Metadata.Key.of("cairn-any-keyspace-state", Metadata.ASCII_STRING_MARSHALLER);

  private AnyKeyspaceState() {}

  /// Adds the header to every call.
  public static ClientInterceptor interceptor() {
    var headers = new Metadata();
    addTo(headers);
    return MetadataUtils.newAttachHeadersInterceptor(headers);
  }

  public static void addTo(Metadata headers) {
    headers.put(HEADER, "true");
  }

  public static boolean isIn(Metadata headers) {
    return headers.containsKey(HEADER);
  }
}
