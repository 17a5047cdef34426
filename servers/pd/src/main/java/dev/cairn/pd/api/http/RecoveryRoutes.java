package dev.cairn.pd.api.http;

import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.server.ServerBuilder;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.cairn.base.env.Loops;
import dev.cairn.base.error.CairnException;
import dev.cairn.net.recovery.RecoveryApi;
import dev.cairn.net.recovery.StoreSurvey;
import dev.cairn.pd.metadata.recovery.ClusterRecovery;
import dev.cairn.pd.service.keyspace.KeyspaceException;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// The routes of [RecoveryApi]. They do not use [HttpApi], which needs the services that a recovery
/// stops.
///
/// @param commitPool runs the requests
public record RecoveryRoutes(ClusterRecovery recovery, Loops.Pool commitPool) {
  /// Saving copies all metadata, so saves take turns.
  private static final Object SAVING = new Object();

  /// Registers the routes next to those of [HttpApi].
  public void register(ServerBuilder server) {
    add(server, HttpMethod.GET, RecoveryApi.RECOVERY, _ -> recovery.status());
    add(server, HttpMethod.POST, RecoveryApi.RECOVERY, this::start);
    add(server, HttpMethod.DELETE, RecoveryApi.RECOVERY, _ -> recovery.cancel());
    add(server, HttpMethod.DELETE, RecoveryApi.HOLD, _ -> recovery.resume());
    add(
        server,
        HttpMethod.POST,
        RecoveryApi.SURVEY,
        body -> recovery.addSurvey(RecoveryApi.decode(body, StoreSurvey.class)));
    add(
        server,
        HttpMethod.POST,
        RecoveryApi.POLL,
        body -> recovery.poll(RecoveryApi.decode(body, RecoveryApi.Poll.class)));
    // A RecoveryApi.SavedMetadata, whose base64 text is made only as it is written.
    add(server, HttpMethod.GET, RecoveryApi.METADATA, _ -> Map.of("file", recovery.save()));
  }

  /// Registers the routes, and an explanation in place of the rest of the API.
  public void registerAlone(ServerBuilder server) {
    register(server);
    server.serviceUnder(
        "/pd/api/",
        (context, _) ->
            json(
                context,
                HttpStatus.SERVICE_UNAVAILABLE,
                "PD is being recovered and waits for the stores; see `cairn pd-recover --status`"));
  }

  private Object start(String body) {
    var start = RecoveryApi.decode(body, RecoveryApi.Start.class);
    return recovery.start(start.request(), Base64.getDecoder().decode(start.file()));
  }

  private void add(
      ServerBuilder server, HttpMethod method, String path, Function<String, Object> handler) {
    server
        .route()
        .path(path)
        .methods(method)
        .build((context, request) -> serve(context, request, handler));
  }

  private HttpResponse serve(
      ServiceRequestContext context, HttpRequest request, Function<String, Object> handler) {
    if (request.headers().contains(HttpHeaderNames.ORIGIN)) {
      return json(
          context,
          HttpStatus.FORBIDDEN,
          "requests from web pages (with an Origin header) may not use this route");
    }
    return HttpResponse.of(
        request
            .aggregate()
            .thenCompose(body -> {
              var response = new CompletableFuture<HttpResponse>();
              if (!commitPool.tryExecute(
                  () -> response.complete(handle(context, handler, body.contentUtf8())))) {
                response.complete(
                    json(context, HttpStatus.SERVICE_UNAVAILABLE, "PD is busy; try again"));
              }
              return response;
            }));
  }

  private static HttpResponse handle(
      ServiceRequestContext context, Function<String, Object> handler, String body) {
    try {
      if (context.path().equals(RecoveryApi.METADATA)) {
        synchronized (SAVING) {
          return json(context, HttpStatus.OK, handler.apply(body));
        }
      }
      return json(context, HttpStatus.OK, handler.apply(body));
    } catch (IllegalArgumentException | KeyspaceException e) {
      return json(context, HttpStatus.BAD_REQUEST, String.valueOf(e.getMessage()));
    } catch (CairnException e) {
      var status =
          switch (e.code()) {
            case CONFIG_INVALID, DATA_VERSION_UNKNOWN, REQUEST_FAILED -> HttpStatus.BAD_REQUEST;
            case PD_NOT_LEADING -> HttpStatus.SERVICE_UNAVAILABLE;
            default -> HttpStatus.INTERNAL_SERVER_ERROR;
          };
      return json(context, status, String.valueOf(e.getMessage()));
    }
  }

  private static HttpResponse json(ServiceRequestContext context, HttpStatus status, Object body) {
    return JsonBody.respond(context, status, RecoveryApi.writer(), body, "");
  }
}
