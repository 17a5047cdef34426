package dev.cairn.http;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.Comparators;
import com.google.common.net.HostAndPort;
import com.google.common.net.InetAddresses;
import dev.cairn.base.env.Clock;
import dev.cairn.base.error.CairnException;
import dev.cairn.http.wire.ApiError;
import dev.cairn.http.wire.ApiException;
import dev.cairn.net.access.CertificateNames;
import dev.cairn.rpc.channel.Deadline;
import dev.cairn.rpc.placement.AccessTokens;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.time.Duration;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/// Finds out who has sent a request, and refuses web pages. Thread-safe.
final class Authenticator {
  private static final String BEARER = "Bearer ";
  private static final int CACHED_MAX = 10_000;

  private final boolean isRequired;
  private final AccessTokens tokens;
  private final Clock clock;
  private final Cache<String, Lookup> lookups =
      CacheBuilder.newBuilder().maximumSize(CACHED_MAX).build();

  private record Lookup(@Nullable String name, Deadline validity) {}

  Authenticator(boolean isRequired, AccessTokens tokens, Clock clock) {
    this.isRequired = isRequired;
    this.tokens = tokens;
    this.clock = clock;
  }

  /// A browser would lend any page its access to loopback, or its client certificate.
  void refuseWebPages(HttpHeaders headers) {
    if (headers.contains(HttpHeaderNames.ORIGIN)
        || !headers.get("sec-fetch-site", "none").equals("none")) {
      throw ApiError.PERMISSION_DENIED.because("web pages cannot use this API");
    }
    // A page could otherwise have its own host name resolve to loopback.
    if (!isRequired && !isLoopback(headers.get(HttpHeaderNames.HOST, "localhost"))) {
      throw ApiError.PERMISSION_DENIED.because(
          "without authentication, the Host header must be localhost or a loopback address");
    }
  }

  private static boolean isLoopback(String authority) {
    var host = HostAndPort.fromString(authority).getHost();
    return host.equalsIgnoreCase("localhost")
        || (InetAddresses.isInetAddress(host) && InetAddresses.forString(host).isLoopbackAddress());
  }

  /// The name of the token, or else that of the certificate. Empty if authentication is off.
  String caller(HttpHeaders headers, @Nullable SSLSession session) {
    var authorization = headers.get(HttpHeaderNames.AUTHORIZATION);
    if (!isRequired) {
      if (authorization != null) {
        throw ApiError.BAD_REQUEST.because(
            "this server has no authentication, so it cannot apply a token's rights");
      }
      return "";
    }
    if (authorization != null && authorization.regionMatches(true, 0, BEARER, 0, BEARER.length())) {
      return nameOfToken(AccessTokens.id(authorization.substring(BEARER.length()).strip()));
    }
    var name = session == null || authorization != null ? "" : CertificateNames.peerName(session);
    if (name.isEmpty()) {
      throw ApiError.UNAUTHENTICATED.because(
          "send 'Authorization: Bearer TOKEN', or a client certificate with one common name");
    }
    return name;
  }

  private String nameOfToken(String id) {
    var lookup = lookups.getIfPresent(id);
    if (lookup == null || lookup.validity.expired()) {
      try {
        lookup = lookUp(id);
      } catch (CairnException e) {
        throw new ApiException(
            ApiError.UNAVAILABLE, "cannot check the token, because PD does not answer", e);
      }
      lookups.put(id, lookup);
    }
    if (lookup.name == null) {
      throw ApiError.UNAUTHENTICATED.because("the token is unknown, revoked or expired");
    }
    return lookup.name;
  }

  private Lookup lookUp(String id) {
    // The time counts from before the lookup, which a revocation may overlap.
    var validity = Deadline.in(AccessTokens.CACHE_TIME, clock);
    var token =
        tokens.find(id).stream().filter(found -> found.id().equals(id)).findFirst().orElse(null);
    if (token == null) {
      return new Lookup(null, validity);
    }
    if (token.expires() == null) {
      return new Lookup(token.name(), validity);
    }
    var left = Duration.between(tokens.now(), token.expires());
    return left.isPositive()
        ? new Lookup(token.name(), Deadline.in(Comparators.min(left, validity.remaining()), clock))
        : new Lookup(null, validity);
  }
}
