package dev.cairn.pd.http;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.TextNode;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.Route;
import com.linecorp.armeria.server.ServerBuilder;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.cairn.base.env.Loops;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.pd.admission.MethodLimits;
import dev.cairn.pd.driver.Driver;
import dev.cairn.pd.format.FormatCoordinator;
import dev.cairn.pd.keyspace.Keyspaces;
import dev.cairn.pd.operator.Order;
import dev.cairn.pd.roster.Roster;
import dev.cairn.pd.safepoint.GcStates;
import dev.cairn.pd.tso.TimestampOracle;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// PD's HTTP API: registers the routes, runs handlers on thread pools and maps exceptions to
/// statuses. [Shapes] builds the JSON. Thread-safe.
public final class HttpApi {
  static final String API = "/pd/api/v1";

  private static final String API_V2 = "/pd/api/v2";

  private static final List<String> OF_CLUSTER =
      List.of(
          "/store",
          "/region",
          "/stats/",
          "/min-resolved-ts",
          "/config/rule",
          "/config/placement-rule");

  private final ObjectMapper json = new ObjectMapper();
  private final Roster roster;
  private final FormatCoordinator formats;
  private final Driver driver;
  private final Shapes shapes;
  private final Loops.Pool durable;
  private final Loops.Pool questions;
  private final Consumer<List<Order>> orders;

  /// `durable` runs requests that make changes and `questions` runs reads. `orders` sends
  /// scheduling commands to Region leaders immediately.
  public HttpApi(
      Roster roster,
      FormatCoordinator formats,
      Driver driver,
      Shapes shapes,
      Loops.Pool durable,
      Loops.Pool questions,
      Consumer<List<Order>> orders) {
    this.roster = roster;
    this.formats = formats;
    this.driver = driver;
    this.shapes = shapes;
    this.durable = durable;
    this.questions = questions;
    this.orders = orders;
  }

  /// Registers all routes. An unknown path gets a 404 with a JSON body.
  public void routes(
      ServerBuilder server,
      MethodLimits limits,
      Keyspaces keyspaces,
      GcStates gc,
      TimestampOracle oracle) {
    var door = new JsonDoor(this, server, API);
    new MemberRoutes(roster, shapes, formats).add(door);
    new FormatRoutes(formats).add(door);
    door.get("/version", _ -> ok(shapes.version()));
    door.get("/status", _ -> ok(shapes.status()));
    new ClusterRoutes(driver, shapes).add(door);
    new TimestampRoutes(oracle).add(door);
    new StoreApi(this, driver, shapes).routes(server);
    new RegionRoutes(driver, shapes).add(door);
    new HotRoutes(driver).add(door);
    new SchedulingRoutes(driver, orders).add(door);
    new ConfigRoutes(driver, shapes.clusterVersion()).add(door);
    new RuleRoutes(driver).add(door);
    new RegionLabelRoutes(driver).add(door);
    new GcRoutes(gc, driver).add(door);
    new LimitRoutes(limits).add(door);
    new RescueRoutes(driver, shapes).add(door);
    new KeyspaceRoutes(keyspaces).add(new JsonDoor(this, server, API_V2));
    HttpService unknown =
        (ctx, _) ->
            respond(
                problem(HttpStatus.NOT_FOUND, "no such path: " + ctx.method() + " " + ctx.path()));
    server.service(Route.builder().pathPrefix("/").build(), unknown);
  }

  /// Registers a read route. It runs off the event loop, where it could delay TSO by building a
  /// large response or by waiting for another request's commit.
  void get(ServerBuilder server, String path, Function<ServiceRequestContext, Answer> work) {
    server
        .route()
        .path(route(path))
        .methods(HttpMethod.GET, HttpMethod.HEAD)
        .build((ctx, _) -> later(questions, ctx, work));
  }

  /// A path that ends in `*` matches by prefix.
  private static String route(String path) {
    return path.endsWith("*") ? "prefix:" + path.substring(0, path.length() - 1) : path;
  }

  /// Registers a mutating route. `work` receives the body and may wait for a metadata commit.
  void change(
      ServerBuilder server,
      HttpMethod method,
      String path,
      BiFunction<ServiceRequestContext, String, Answer> work) {
    server
        .route()
        .path(route(path))
        .methods(method)
        .build((ctx, request) ->
            request.headers().contains(HttpHeaderNames.ORIGIN)
                ? respond(
                    problem(
                        HttpStatus.FORBIDDEN,
                        "requests from web pages (with an Origin header) may not change PD"))
                : HttpResponse.of(
                    request
                        .aggregate()
                        .thenApply(form ->
                            later(durable, ctx, _ -> work.apply(ctx, form.contentUtf8())))));
  }

  private HttpResponse later(
      Loops.Pool pool,
      ServiceRequestContext context,
      Function<ServiceRequestContext, Answer> work) {
    var answer = new CompletableFuture<HttpResponse>();
    boolean taken = pool.tryExecute(() -> answer.complete(respond(guarded(context, work))));
    return taken
        ? HttpResponse.of(answer)
        : respond(problem(HttpStatus.SERVICE_UNAVAILABLE, "PD is busy; try again"));
  }

  private Answer guarded(
      ServiceRequestContext context, Function<ServiceRequestContext, Answer> work) {
    if (isOfCluster(context.path()) && !driver.isBootstrapped()) {
      return problem(
          HttpStatus.INTERNAL_SERVER_ERROR, "cluster not bootstrapped, please start a store first");
    }
    try {
      return work.apply(context);
    } catch (IllegalArgumentException e) {
      return problem(HttpStatus.BAD_REQUEST, String.valueOf(e.getMessage()));
    } catch (CairnException e) {
      var status =
          e.code() == ErrorCode.CONFIG_INVALID
              ? HttpStatus.BAD_REQUEST
              : HttpStatus.INTERNAL_SERVER_ERROR;
      return problem(status, String.valueOf(e.getMessage()));
    }
  }

  /// Whether the path requires a bootstrapped cluster.
  private static boolean isOfCluster(String path) {
    return OF_CLUSTER.stream().anyMatch(room -> path.startsWith(API + room));
  }

  static long number(ServiceRequestContext context, String name) {
    var text = context.pathParam(name);
    try {
      return Long.parseUnsignedLong(String.valueOf(text));
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException(name + " must be a number, not '" + text + "'", e);
    }
  }

  /// The `ttlSecond` parameter, or null for a permanent change.
  static @Nullable Duration ttl(ServiceRequestContext context) {
    var text = context.queryParams().get("ttlSecond");
    if (text != null && !text.matches("[0-9]{1,9}")) {
      throw new IllegalArgumentException(
          "ttlSecond must be a number of seconds (0 removes the override), not '" + text + "'");
    }
    return text == null ? null : Duration.ofSeconds(Long.parseLong(text));
  }

  static Answer ok(JsonNode body) {
    return new Answer(HttpStatus.OK, body);
  }

  static Answer problem(HttpStatus status, String message) {
    return new Answer(status, TextNode.valueOf(message));
  }

  private HttpResponse respond(Answer answer) {
    var body = answer.body();
    if (body == null) {
      return HttpResponse.of(answer.status(), MediaType.PLAIN_TEXT_UTF_8, "");
    }
    try {
      return HttpResponse.of(
          answer.status(),
          MediaType.JSON_UTF_8,
          json.writerWithDefaultPrettyPrinter().writeValueAsBytes(body));
    } catch (JsonProcessingException e) {
      throw new CairnException(ErrorCode.BUG, "cannot serialize the response as JSON", e);
    }
  }

  /// A response status and its optional JSON body.
  record Answer(HttpStatus status, @Nullable JsonNode body) {}
}
