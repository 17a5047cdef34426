package dev.cairn.server.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.CharMatcher;
import dev.cairn.net.access.AccessControl;
import dev.cairn.net.access.Caller;
import dev.cairn.net.access.CertificateNames;
import dev.cairn.net.access.Permission;
import dev.cairn.rpc.channel.AnyKeyspaceState;
import dev.cairn.rpc.channel.ClientLabel;
import dev.cairn.rpc.channel.HostPort;
import dev.cairn.rpc.channel.OnBehalfOf;
import dev.cairn.server.grpc.access.RouteAuthorizer;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/// Makes a call's client known while its requests are dispatched.
///
/// A store that forwards a call passes the names on in headers. With TLS, only members may do so
/// or, without roles, holders of a certificate with this store's subject.
///
/// @param access null without roles
public record CallerNames(@Nullable AccessControl access) implements ServerInterceptor {
  private static final int CLIENT_CHARS_MAX = 256;
  private static final CharMatcher CONTROLS = CharMatcher.javaIsoControl();
  private static final Context.Key<Names> NAMES =
      Context.keyWithDefault("caller", new Names(new Caller("", null), "unknown", false));
  private static final Metadata.Key<byte[]> FORWARDED_FOR =
      Metadata.Key.of("cairn-forwarded-for-bin", Metadata.BINARY_BYTE_MARSHALLER);
  private static final Metadata.Key<byte[]> FORWARDED_CLIENT =
      Metadata.Key.of("cairn-forwarded-client-bin", Metadata.BINARY_BYTE_MARSHALLER);

  private record Names(Caller caller, String client, boolean ignoresKeyspaceStates) {}

  /// The certificate name for the call that this thread is serving; empty if there is none.
  public static String current() {
    return caller().name();
  }

  /// The same, with the address of the connection.
  public static Caller caller() {
    return NAMES.get().caller;
  }

  /// How reports and blocks name the current call's client: by its certificate name, or else as
  /// `LABEL@ADDRESS`. It is never empty, and has no control characters.
  public static String client() {
    return NAMES.get().client;
  }

  /// Whether the current call has asked for [AnyKeyspaceState], and may do so.
  public static boolean ignoresKeyspaceStates() {
    return NAMES.get().ignoresKeyspaceStates;
  }

  /// The headers with which to forward the current call.
  static Metadata forwardingHeaders() {
    var headers = new Metadata();
    headers.put(FORWARDED_FOR, current().getBytes(UTF_8));
    headers.put(FORWARDED_CLIENT, client().getBytes(UTF_8));
    if (ignoresKeyspaceStates()) {
      AnyKeyspaceState.addTo(headers);
    }
    return headers;
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    var session = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
    var address = call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
    var own = session == null ? "" : CertificateNames.peerName(session);
    if (session != null && OnBehalfOf.name(headers) != null) {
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
    boolean isFromMember = forwarded != null && session != null && isMember(session);
    var name = forwarded != null && isFromMember ? new String(forwarded, UTF_8) : own;
    var client = name.isEmpty() ? unnamed(headers, address, session == null || isFromMember) : name;
    boolean ignoresStates =
        AnyKeyspaceState.isIn(headers)
            && (access == null
                || access.role(RouteAuthorizer.identify(access, call)).readable().isAll());
    var names = new Names(new Caller(name, address), printable(client), ignoresStates);
    return Contexts.interceptCall(Context.current().withValue(NAMES, names), call, headers, next);
  }

  private static String unnamed(
      Metadata headers, @Nullable SocketAddress address, boolean mayForward) {
    byte[] forwarded = headers.get(FORWARDED_CLIENT);
    if (mayForward && forwarded != null && forwarded.length > 0) {
      return new String(forwarded, UTF_8);
    }
    // Without the port, which differs between a client's connections.
    var host = address instanceof InetSocketAddress socket ? HostPort.of(socket).host() : "";
    return ClientLabel.of(headers) + "@" + host;
  }

  private static String printable(String client) {
    return CONTROLS.replaceFrom(
        client.substring(0, Math.min(client.length(), CLIENT_CHARS_MAX)), '?');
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
