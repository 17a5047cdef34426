package dev.cairn.dashboard;

import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.server.DecoratingHttpServiceFunction;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.cairn.pd.metadata.member.Membership;
import java.util.stream.Collectors;

/// Applies this member's policy to every dashboard request, whether it is answered here or
/// forwarded: the security headers, CORS and key redaction. Thread-safe.
///
/// A page turns to the other members when its own stops answering, so it may connect to them and
/// they let it read their responses. No other origin may.
///
/// @param scheme `http` or `https`
record BrowserPolicy(Membership membership, String scheme, boolean redactKeys)
    implements DecoratingHttpServiceFunction {
  /// Asks the leader to redact keys. A request can add redaction but never remove it.
  static final String REDACT_HEADER = "pd-redact-keys";

  @Override
  public HttpResponse serve(HttpService service, ServiceRequestContext context, HttpRequest request)
      throws Exception {
    var members = new MemberOrigins(membership.allMembers(), scheme);
    var origin = request.headers().get(HttpHeaderNames.ORIGIN);
    context.mutateAdditionalResponseHeaders(headers -> {
      headers
          .set(HttpHeaderNames.CONTENT_SECURITY_POLICY, contentSecurityPolicy(members))
          .set(HttpHeaderNames.X_CONTENT_TYPE_OPTIONS, "nosniff")
          .set(HttpHeaderNames.REFERRER_POLICY, "no-referrer")
          .set(HttpHeaderNames.VARY, "origin");
      if (origin != null && members.contains(origin)) {
        headers
            .set(HttpHeaderNames.ACCESS_CONTROL_ALLOW_ORIGIN, origin)
            .set(HttpHeaderNames.ACCESS_CONTROL_ALLOW_CREDENTIALS, "true");
      }
    });
    if (!redactKeys) {
      return service.serve(context, request);
    }
    var redacting = request.withHeaders(request.headers().toBuilder().set(REDACT_HEADER, "true"));
    context.updateRequest(redacting);
    return service.serve(context, redacting);
  }

  private static String contentSecurityPolicy(MemberOrigins members) {
    return "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self';"
        + " connect-src 'self'"
        + members.policySources().stream().map(source -> " " + source).collect(Collectors.joining())
        + "; base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
        + " require-trusted-types-for 'script'";
  }
}
