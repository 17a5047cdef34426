package dev.cairn.pd.api.grpc;

import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.cairn.net.http.JsonHttpClient;
import dev.cairn.pd.api.tls.PdTls;
import dev.cairn.pd.metadata.member.Membership;
import java.net.URI;

/// Forwards a request to the PD leader and streams the response back.
record LeaderForwarder(Membership membership, PdTls tls) implements HttpService {
  /// Marks a forwarded request, so that two members that each consider the other the leader do not
  /// forward it in a loop.
  static final String FORWARDED_BY_HEADER = "pd-forwarded-by";

  @Override
  public HttpResponse serve(ServiceRequestContext context, HttpRequest request) {
    var leader = membership.leader();
    if (leader == null || request.headers().contains(FORWARDED_BY_HEADER)) {
      return HttpResponse.builder()
          .status(HttpStatus.SERVICE_UNAVAILABLE)
          .header(JsonHttpClient.NOT_FORWARDED_HEADER, "true")
          .content(
              MediaType.PLAIN_TEXT_UTF_8,
              "no leader: this PD member knows no leader with a client URL; retry later")
          .build();
    }
    var url = URI.create(leader.clientUrls().getFirst());
    // Armeria checks the certificate of a leader at an IP address against the request's authority.
    var headers =
        request.headers().toBuilder()
            .authority(url.getAuthority())
            .removeAndThen(HttpHeaderNames.HOST)
            .set(FORWARDED_BY_HEADER, membership.self().name())
            .build();
    // The client sets the deadline; watch and lease streams have none.
    return tls.client(url)
        .responseTimeoutMillis(0)
        .maxResponseLength(0)
        .build()
        .execute(request.withHeaders(headers));
  }
}
