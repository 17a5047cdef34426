package dev.cairn.pd.api.grpc;

import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.cairn.pd.api.tls.PdTls;
import dev.cairn.pd.history.HistoryCursor;
import dev.cairn.pd.history.HistoryService;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Serves pages of the dashboard's history to other members, and fetches them. The pages hold
/// unredacted keys, so the route is on the peer port.
final class PeerHistoryRoute implements HttpService {
  static final String PATH = "/pd/history";

  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private final LongSupplier clusterId;
  private volatile @Nullable HistoryService history;

  PeerHistoryRoute(LongSupplier clusterId) {
    this.clusterId = clusterId;
  }

  void open(HistoryService served) {
    history = served;
  }

  @Override
  public HttpResponse serve(ServiceRequestContext context, HttpRequest request) {
    var served = history;
    if (served == null) {
      return HttpResponse.of(HttpStatus.SERVICE_UNAVAILABLE);
    }
    var cluster = context.queryParams().getLong("cluster");
    var source = context.queryParams().getLong("source");
    var version = context.queryParams().getLong("version");
    if (cluster == null || source == null || version == null) {
      return HttpResponse.of(
          HttpStatus.BAD_REQUEST,
          MediaType.PLAIN_TEXT_UTF_8,
          "the parameters cluster, source and version must be integers");
    }
    if (cluster != clusterId.getAsLong()) {
      return HttpResponse.of(
          HttpStatus.CONFLICT, MediaType.PLAIN_TEXT_UTF_8, "this PD belongs to another cluster");
    }
    var page = served.pageAfter(new HistoryCursor(source, version));
    return HttpResponse.of(HttpStatus.OK, MediaType.OCTET_STREAM, page);
  }

  /// Fetches the page after `cursor` from the peer port at `address`.
  CompletionStage<byte[]> fetch(PdTls tls, String address, HistoryCursor cursor) {
    return tls.client(URI.create("//" + address))
        .responseTimeout(TIMEOUT)
        .build()
        .get(
            PATH
                + "?cluster="
                + clusterId.getAsLong()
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
