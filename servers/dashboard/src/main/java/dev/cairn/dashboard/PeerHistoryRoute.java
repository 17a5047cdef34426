package dev.cairn.dashboard;

import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.cairn.dashboard.history.HistoryCursor;
import dev.cairn.dashboard.history.HistoryService;
import dev.cairn.pd.extension.MemberContext;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/// Serves pages of the dashboard's history to other members, and fetches them. The pages hold
/// unredacted keys, so the route is on the peer port.
record PeerHistoryRoute(MemberContext member, HistoryService history) implements HttpService {
  static final String PATH = "/pd/history";

  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  @Override
  public HttpResponse serve(ServiceRequestContext context, HttpRequest request) {
    var cluster = context.queryParams().getLong("cluster");
    var source = context.queryParams().getLong("source");
    var version = context.queryParams().getLong("version");
    if (cluster == null || source == null || version == null) {
      return HttpResponse.of(
          HttpStatus.BAD_REQUEST,
          MediaType.PLAIN_TEXT_UTF_8,
          "the parameters cluster, source and version must be integers");
    }
    if (cluster != member.membership().clusterId()) {
      return HttpResponse.of(
          HttpStatus.CONFLICT, MediaType.PLAIN_TEXT_UTF_8, "this PD belongs to another cluster");
    }
    var page = history.pageAfter(new HistoryCursor(source, version));
    return HttpResponse.of(HttpStatus.OK, MediaType.OCTET_STREAM, page);
  }

  /// Fetches the page after `cursor` from the leader.
  static CompletionStage<byte[]> fetch(MemberContext member, HistoryCursor cursor) {
    var address = member.leaderPeerAddress().get();
    if (address == null) {
      return CompletableFuture.failedStage(
          new IllegalStateException("no other member is the leader"));
    }
    return member
        .tls()
        .client(URI.create("//" + address))
        .responseTimeout(TIMEOUT)
        .build()
        .get(
            PATH
                + "?cluster="
                + member.membership().clusterId()
                + "&source="
                + cursor.source()
                + "&version="
                + cursor.version())
        .aggregate()
        .thenApply(response -> {
          if (!response.status().equals(HttpStatus.OK)) {
            throw new IllegalStateException(address + " responded with " + response.status());
          }
          return response.content().array();
        });
  }
}
