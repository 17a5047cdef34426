package dev.cairn.rpc.channel;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.ClientInterceptor;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;

/// What a client calls itself. Stores show it for a client without a certificate.
public final class ClientLabel {
  private static final int CHARS_MAX = 64;
  private static final Metadata.Key<byte[]> HEADER =
      Metadata.Key.of("cairn-client-label-bin", Metadata.BINARY_BYTE_MARSHALLER);
  private static final Metadata.Key<String> USER_AGENT =
      Metadata.Key.of("user-agent", Metadata.ASCII_STRING_MARSHALLER);

  private ClientLabel() {}

  /// Adds the label to every call.
  public static ClientInterceptor interceptor(String label) {
    var headers = new Metadata();
    headers.put(HEADER, shorten(label).getBytes(UTF_8));
    return MetadataUtils.newAttachHeadersInterceptor(headers);
  }

  /// The label of a call, or else the first product in its user agent, such as `grpc-go`.
  public static String of(Metadata headers) {
    byte[] label = headers.get(HEADER);
    if (label != null) {
      return shorten(new String(label, UTF_8));
    }
    var agent = headers.get(USER_AGENT);
    return agent == null ? "" : shorten(agent.substring(0, productLength(agent)));
  }

  private static int productLength(String agent) {
    int length = 0;
    while (length < agent.length() && agent.charAt(length) != '/' && agent.charAt(length) != ' ') {
      length++;
    }
    return length;
  }

  private static String shorten(String label) {
    return label.substring(0, Math.min(label.length(), CHARS_MAX));
  }
}
