package dev.cairn.pd.api.grpc;

import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.server.ServerBuilder;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.cairn.base.env.Loops;
import dev.cairn.net.debug.DiagnosticsService;
import dev.cairn.net.status.HttpCaller;
import dev.cairn.net.status.StatusReply;
import dev.cairn.net.status.StatusRoute;
import dev.cairn.rpc.tls.Tls;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The HTTP status routes that every member serves locally, whatever its role.
///
/// @param fastRoutes routes that read cached state and run on the event loop
/// @param slowRoutes routes that may block and run on another thread
/// @param pages registers the extensions' routes
public record LocalStatusRoutes(
    List<StatusRoute> fastRoutes,
    List<StatusRoute> slowRoutes,
    Consumer<ServerBuilder> pages,
    Dependencies dependencies) {
  /// What the slow routes need.
  ///
  /// @param slowQueryPool runs the public routes
  /// @param loops spawns threads for the guarded routes, which may take minutes
  /// @param tls decides which clients may use the guarded routes
  /// @param diagnostics the gRPC service that every member serves beside the routes
  public record Dependencies(
      Loops.Pool slowQueryPool, Loops loops, Tls tls, DiagnosticsService diagnostics) {}

  private static final List<HttpMethod> READ_METHODS = List.of(HttpMethod.GET, HttpMethod.HEAD);
  private static final List<String> PING_PATHS = List.of("/pd/ping", "/pd/api/v1/ping");

  /// Returns a copy with an additional fast route.
  public LocalStatusRoutes withFastRoute(StatusRoute route) {
    return new LocalStatusRoutes(
        Stream.concat(fastRoutes.stream(), Stream.of(route)).toList(),
        slowRoutes,
        pages,
        dependencies);
  }

  /// Returns a copy with additional slow routes.
  public LocalStatusRoutes withSlowRoutes(List<StatusRoute> more) {
    return new LocalStatusRoutes(
        fastRoutes,
        Stream.concat(slowRoutes.stream(), more.stream()).toList(),
        pages,
        dependencies);
  }

  /// Returns a copy with the given pages.
  public LocalStatusRoutes withPages(Consumer<ServerBuilder> other) {
    return new LocalStatusRoutes(fastRoutes, slowRoutes, other, dependencies);
  }

  void addTo(ServerBuilder server) {
    pages.accept(server);

    for (var path : PING_PATHS) {
      server.service(
          path, (_, _) -> HttpResponse.of(HttpStatus.OK, MediaType.PLAIN_TEXT_UTF_8, ""));
    }
    for (var route : fastRoutes) {
      server.service(route.path(), (context, _) -> render(route.reading(), context.query()));
    }
    for (var route : slowRoutes) {
      var postHandler = route.changing();
      if (postHandler != null) {
        server
            .route()
            .post(route.path())
            .build((context, request) -> handlePost(route, postHandler, context, request));
      }
      server
          .route()
          .path(route.path())
          .methods(READ_METHODS)
          .build((context, _) -> handleSlow(route, context));
    }
  }

  private HttpResponse handlePost(
      StatusRoute route,
      StatusRoute.Handler postHandler,
      ServiceRequestContext context,
      HttpRequest request) {
    return isTrusted(context)
        ? HttpResponse.of(
            request
                .aggregate()
                .thenApply(form ->
                    handleSlow(
                        postHandler, form.contentUtf8(), dependencies.slowQueryPool()::tryExecute)))
        : toResponse(HttpCaller.refusal(route.path()));
  }

  private boolean isTrusted(ServiceRequestContext context) {
    var headers = context.request().headers();
    return HttpCaller.of(
            context.remoteAddress(),
            context.localAddress(),
            headers::contains,
            context.sslSession())
        .isTrusted(dependencies.tls());
  }

  private HttpResponse handleSlow(StatusRoute route, ServiceRequestContext context) {
    if (!route.isGuarded()) {
      return handleSlow(route.reading(), context.query(), dependencies.slowQueryPool()::tryExecute);
    }
    if (!isTrusted(context)) {
      return toResponse(HttpCaller.refusal(route.path()));
    }
    // A profile runs for as long as the client asks.
    context.clearRequestTimeout();
    return handleSlow(
        route.reading(),
        context.query(),
        task -> {
          dependencies.loops().spawn("page", task);
          return true;
        });
  }

  private static HttpResponse handleSlow(
      StatusRoute.Handler route, @Nullable String query, Predicate<Runnable> executor) {
    var response = new CompletableFuture<HttpResponse>();
    boolean accepted =
        executor.test(() -> {
          try {
            response.complete(render(route, query));
          } catch (RuntimeException failure) {
            response.completeExceptionally(failure);
          }
        });
    return accepted
        ? HttpResponse.of(response)
        : HttpResponse.of(
            HttpStatus.SERVICE_UNAVAILABLE,
            MediaType.PLAIN_TEXT_UTF_8,
            "PD is overloaded; try again later\n");
  }

  private static HttpResponse render(StatusRoute.Handler route, @Nullable String query) {
    return toResponse(route.answer(query == null ? "" : query));
  }

  private static HttpResponse toResponse(StatusReply reply) {
    return HttpResponse.of(
        HttpStatus.valueOf(reply.status()),
        MediaType.parse(reply.contentType()),
        HttpData.wrap(reply.body().toByteArray()));
  }
}
