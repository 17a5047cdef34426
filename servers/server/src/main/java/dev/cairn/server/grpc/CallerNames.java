package dev.cairn.server.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cairn.net.access.AccessControl;
import dev.cairn.net.access.CertificateNames;
import dev.cairn.net.access.Permission;
import dev.cairn.net.channel.OnBehalfOf;
import dev.cairn.server.grpc.access.RouteAuthorizer;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/// Makes the certificate name of a call's client known while its requests are dispatched. A store
/// that forwards a call passes the name on in a header. Only members may do so or, without roles,
/// holders of a certificate with this store's subject.
///
/// @param access null without roles
public record CallerNames(@Nullable AccessControl access) implements ServerInterceptor {
  private static final Context.Key<String> NAME = Context.keyWithDefault("caller", "");
  private static final Metadata.Key<byte[]> FORWARDED_FOR =
      Metadata.Key.of("cairn-forwarded-for-bin", Metadata.BINARY_BYTE_MARSHALLER);

  /// The name for the call that this thread is serving; empty if there is none.
  public static String current() {
    return NAME.get();
  }

  /// The headers with which to forward the current call.
  static Metadata forwardingHeaders() {
    var headers = new Metadata();
    headers.put(FORWARDED_FOR, current().getBytes(UTF_8));
    return headers;
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    var session = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
    var own = session == null ? "" : CertificateNames.peerName(session);
    if (OnBehalfOf.name(headers) != null) {
      if (access == null) {
        call.close(
            Status.PERMISSION_DENIED.withDescription(
                "this store has no roles, so no client can act for another name"),
            new Metadata());
        return new ServerCall.Listener<>() {};
      }
      own = RouteAuthorizer.identify(access, call).name();
    }
    byte[] forwarded = headers.get(FORWARDED_FOR);
    var name =
        forwarded != null && session != null && isMember(session)
            ? new String(forwarded, UTF_8)
            : own;
    return Contexts.interceptCall(Context.current().withValue(NAME, name), call, headers, next);
  }

  private boolean isMember(SSLSession session) {
    if (access != null) {
      return access.role(access.identify(session, null)).permits(Permission.MEMBER);
    }
    var certificate = CertificateNames.peerCertificate(session);
    return certificate != null
        && certificate.getSubjectX500Principal().equals(session.getLocalPrincipal());
  }
}
