package dev.cairn.pd.grpc;

import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.server.ServerBuilder;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.cairn.base.env.Loops;
import dev.cairn.net.status.StatusReply;
import dev.cairn.net.status.StatusRoute;
import dev.cairn.net.status.Visitor;
import dev.cairn.net.tls.Tls;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The HTTP status routes that every member serves locally, whatever its role.
///
/// @param known routes that read cached state and run on the event loop
/// @param gathered routes that may block and run on another thread
public record Pages(List<StatusRoute> known, List<StatusRoute> gathered, Answering answering) {
  /// What the slow routes need.
  ///
  /// @param questions runs the public routes
  /// @param loops spawns threads for the guarded routes, which may take minutes
  /// @param tls decides which clients may use the guarded routes
  public record Answering(Loops.Pool questions, Loops loops, Tls tls) {}

  private static final List<HttpMethod> READING = List.of(HttpMethod.GET, HttpMethod.HEAD);
  private static final List<String> PINGS = List.of("/pd/ping", "/pd/api/v1/ping");

  /// Returns a copy with additional slow routes.
  public Pages with(List<StatusRoute> more) {
    return new Pages(known, Stream.concat(gathered.stream(), more.stream()).toList(), answering);
  }

  void addTo(ServerBuilder server) {
    for (var path : PINGS) {
      server.service(
          path, (_, _) -> HttpResponse.of(HttpStatus.OK, MediaType.PLAIN_TEXT_UTF_8, ""));
    }
    for (var page : known) {
      server.service(page.path(), (context, _) -> show(page.reading(), context.query()));
    }
    for (var page : gathered) {
      var changing = page.changing();
      if (changing != null) {
        server
            .route()
            .post(page.path())
            .build((context, request) -> change(page, changing, context, request));
      }
      server
          .route()
          .path(page.path())
          .methods(READING)
          .build((context, _) -> gather(page, context));
    }
  }

  private HttpResponse change(
      StatusRoute page,
      StatusRoute.Handler changing,
      ServiceRequestContext context,
      HttpRequest request) {
    return isTrusted(context)
        ? HttpResponse.of(
            request
                .aggregate()
                .thenApply(form ->
                    gather(changing, form.contentUtf8(), answering.questions()::tryExecute)))
        : shown(Visitor.refusal(page.path()));
  }

  private boolean isTrusted(ServiceRequestContext context) {
    var headers = context.request().headers();
    return Visitor.of(
            context.remoteAddress(),
            context.localAddress(),
            headers::contains,
            context.sslSession())
        .isTrusted(answering.tls());
  }

  private HttpResponse gather(StatusRoute page, ServiceRequestContext context) {
    if (!page.isGuarded()) {
      return gather(page.reading(), context.query(), answering.questions()::tryExecute);
    }
    if (!isTrusted(context)) {
      return shown(Visitor.refusal(page.path()));
    }
    // A profile runs for as long as the client asks.
    context.clearRequestTimeout();
    return gather(
        page.reading(),
        context.query(),
        task -> {
          answering.loops().spawn("page", task);
          return true;
        });
  }

  private static HttpResponse gather(
      StatusRoute.Handler page, @Nullable String asked, Predicate<Runnable> elsewhere) {
    var shown = new CompletableFuture<HttpResponse>();
    boolean taken =
        elsewhere.test(() -> {
          try {
            shown.complete(show(page, asked));
          } catch (RuntimeException broken) {
            shown.completeExceptionally(broken);
          }
        });
    return taken
        ? HttpResponse.of(shown)
        : HttpResponse.of(
            HttpStatus.SERVICE_UNAVAILABLE,
            MediaType.PLAIN_TEXT_UTF_8,
            "PD is overloaded; try again later\n");
  }

  private static HttpResponse show(StatusRoute.Handler page, @Nullable String asked) {
    return shown(page.answer(asked == null ? "" : asked));
  }

  private static HttpResponse shown(StatusReply reply) {
    return HttpResponse.of(
        HttpStatus.valueOf(reply.status()),
        MediaType.parse(reply.contentType()),
        HttpData.wrap(reply.body().toByteArray()));
  }
}
