package dev.cairn.pd.api.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.POJONode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.server.Route;
import com.linecorp.armeria.server.ServerBuilder;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.cairn.base.env.Loops;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.net.pdapi.PdJson;
import dev.cairn.pd.api.admission.MethodLimitRegistry;
import dev.cairn.pd.metadata.format.FormatCoordinator;
import dev.cairn.pd.metadata.membership.MembershipService;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import dev.cairn.pd.schedule.operator.ScheduleCommand;
import dev.cairn.pd.service.keyspace.KeyspaceManager;
import dev.cairn.pd.service.tso.TsoAllocator;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// PD's HTTP API: registers the routes, runs handlers on thread pools and maps exceptions to
/// statuses. [ApiJson] builds the JSON. Thread-safe.
public final class HttpApi {
  static final String API = "/pd/api/v1";

  private static final int GRPC_UNIMPLEMENTED = 12;

  private static final String API_V2 = "/pd/api/v2";

  /// TiDB Operator matches the end of the body: upstream's text, a quote and a newline.
  private static final String NOT_BOOTSTRAPPED =
      "please start a store first: TiKV cluster not bootstrapped, please start TiKV first";

  private static final List<String> BOOTSTRAP_REQUIRED_PREFIXES =
      List.of(
          "/store",
          "/region",
          "/stats/",
          "/min-resolved-ts",
          "/config/rule",
          "/config/placement-rule");

  private final HotRegionHistory hotHistory = new HotRegionHistory();
  private final MembershipService membershipService;
  private final FormatCoordinator formats;
  private final PlacementDriver driver;
  private final ApiJson apiJson;
  private final Loops.Pool commitPool;
  private final Loops.Pool slowQueryPool;
  private final Consumer<List<ScheduleCommand>> commandSender;

  /// `commitPool` runs requests that make changes and `slowQueryPool` runs reads. `commandSender`
  /// sends scheduling commands to Region leaders immediately.
  public HttpApi(
      MembershipService membershipService,
      FormatCoordinator formats,
      PlacementDriver driver,
      ApiJson apiJson,
      Loops.Pool commitPool,
      Loops.Pool slowQueryPool,
      Consumer<List<ScheduleCommand>> commandSender) {
    this.membershipService = membershipService;
    this.formats = formats;
    this.driver = driver;
    this.apiJson = apiJson;
    this.commitPool = commitPool;
    this.slowQueryPool = slowQueryPool;
    this.commandSender = commandSender;
  }

  /// Registers all routes. An unknown path gets a 404 with a JSON body.
  public void registerRoutes(
      ServerBuilder server,
      MethodLimitRegistry limits,
      KeyspaceManager keyspaces,
      TsoAllocator oracle,
      List<Consumer<JsonRouter>> extensions) {
    var router = new JsonRouter(this, server, API);
    new MemberRoutes(membershipService, apiJson, formats).register(router);
    new FormatRoutes(formats).register(router);
    router.get("/version", _ -> ok(apiJson.version()));
    router.get("/status", _ -> ok(apiJson.status()));
    router.get("/fault-tolerance", _ -> ok(apiJson.faultTolerance()));
    new ClusterRoutes(driver, apiJson).register(router);
    new TimestampRoutes(oracle).register(router);
    new StoreRoutes(this, driver, apiJson).register(server);
    new StoreLabelRoutes(driver, apiJson).register(router);
    new RegionRoutes(driver, keyspaces, apiJson).register(router);
    new HotspotRoutes(driver).register(router);
    router.getWithBody("/hotspot/regions/history", request -> ok(hotHistory.search(request)));
    new SchedulingRoutes(driver, commandSender).register(router);
    new SchedulerStatusRoutes(driver, oracle.clock()).register(router);
    new FixedConfigRoutes(apiJson.clusterVersion()).register(router);
    new ConfigRoutes(driver, apiJson.clusterVersion()).register(router);
    new PlacementRuleRoutes(driver).register(router);
    new RegionLabelRoutes(driver).register(router);
    extensions.forEach(routes -> routes.accept(router));
    new RateLimitRoutes(limits).register(router);
    new UnsafeRecoveryRoutes(driver, apiJson).register(router);
    new KeyspaceRoutes(keyspaces).register(new JsonRouter(this, server, API_V2));
    server.service(Route.builder().pathPrefix("/").build(), this::unknownPath);
  }

  /// Adds the Regions that are hot now to their history. Call it periodically.
  public void recordHotRegions() {
    hotHistory.add(driver.inspect(scheduling -> scheduling.hotRegions()));
  }

  /// Calls to unknown gRPC services arrive here too.
  private HttpResponse unknownPath(ServiceRequestContext context, HttpRequest request) {
    var type = request.contentType();
    if (type != null && type.subtype().startsWith("grpc")) {
      return HttpResponse.of(
          ResponseHeaders.builder(HttpStatus.OK)
              .contentType(type)
              .addInt("grpc-status", GRPC_UNIMPLEMENTED)
              .add("grpc-message", "PD does not have this service")
              .endOfStream(true)
              .build());
    }
    var route = context.method() + " " + context.path();
    var message =
        UnsupportedPaths.reason(context.path())
            .map(reason -> route + " is not supported: " + reason)
            .orElse("no such path: " + route);
    return respond(context, error(HttpStatus.NOT_FOUND, message));
  }

  /// Registers a read route. It runs off the event loop, where it could delay TSO by building a
  /// large response or by waiting for another request's commit.
  void addReadRoute(
      ServerBuilder server, String path, Function<ServiceRequestContext, JsonResponse> handler) {
    server
        .route()
        .path(route(path))
        .methods(HttpMethod.GET, HttpMethod.HEAD)
        .build((ctx, _) -> runOnPool(slowQueryPool, ctx, handler));
  }

  /// Registers a read route whose request has a body.
  void addReadRoute(
      ServerBuilder server,
      String path,
      BiFunction<ServiceRequestContext, String, JsonResponse> handler) {
    server
        .route()
        .path(route(path))
        .methods(HttpMethod.GET)
        .build((ctx, request) ->
            HttpResponse.of(
                request
                    .aggregate()
                    .thenApply(body ->
                        runOnPool(
                            slowQueryPool, ctx, _ -> handler.apply(ctx, body.contentUtf8())))));
  }

  /// A path that ends in `*` matches by prefix.
  private static String route(String path) {
    return path.endsWith("*") ? "prefix:" + path.substring(0, path.length() - 1) : path;
  }

  /// Registers a mutating route. `handler` receives the body and may wait for a metadata commit.
  void addWriteRoute(
      ServerBuilder server,
      HttpMethod method,
      String path,
      BiFunction<ServiceRequestContext, String, JsonResponse> handler) {
    server
        .route()
        .path(route(path))
        .methods(method)
        .build((ctx, request) ->
            request.headers().contains(HttpHeaderNames.ORIGIN)
                ? respond(
                    ctx,
                    error(
                        HttpStatus.FORBIDDEN,
                        "requests from web pages (with an Origin header) may not change PD"))
                : HttpResponse.of(
                    request
                        .aggregate()
                        .thenApply(body ->
                            runOnPool(
                                commitPool, ctx, _ -> handler.apply(ctx, body.contentUtf8())))));
  }

  private HttpResponse runOnPool(
      Loops.Pool pool,
      ServiceRequestContext context,
      Function<ServiceRequestContext, JsonResponse> handler) {
    var response = new CompletableFuture<HttpResponse>();
    boolean accepted =
        pool.tryExecute(() -> response.complete(respond(context, handle(context, handler))));
    return accepted
        ? HttpResponse.of(response)
        : respond(context, error(HttpStatus.SERVICE_UNAVAILABLE, "PD is busy; try again"));
  }

  private JsonResponse handle(
      ServiceRequestContext context, Function<ServiceRequestContext, JsonResponse> handler) {
    if (requiresBootstrap(context.path()) && !driver.isBootstrapped()) {
      return error(HttpStatus.INTERNAL_SERVER_ERROR, NOT_BOOTSTRAPPED);
    }
    try {
      return handler.apply(context);
    } catch (IllegalArgumentException e) {
      return error(HttpStatus.BAD_REQUEST, String.valueOf(e.getMessage()));
    } catch (CairnException e) {
      var status =
          e.code() == ErrorCode.CONFIG_INVALID
              ? HttpStatus.BAD_REQUEST
              : HttpStatus.INTERNAL_SERVER_ERROR;
      return error(status, String.valueOf(e.getMessage()));
    }
  }

  /// Whether the path requires a bootstrapped cluster.
  private static boolean requiresBootstrap(String path) {
    return BOOTSTRAP_REQUIRED_PREFIXES.stream().anyMatch(prefix -> path.startsWith(API + prefix));
  }

  static String pathParam(ServiceRequestContext context, String name) {
    return String.valueOf(context.pathParam(name));
  }

  static long longPathParam(ServiceRequestContext context, String name) {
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

  public static JsonResponse ok(JsonNode body) {
    return new JsonResponse(HttpStatus.OK, body);
  }

  /// `body` is a record of `net.pdapi`.
  public static JsonResponse ok(Record body) {
    return ok(new POJONode(body));
  }

  public static JsonResponse ok(List<? extends Record> body) {
    return ok(new POJONode(body));
  }

  public static JsonResponse ok(String message) {
    return ok(TextNode.valueOf(message));
  }

  public static JsonResponse error(HttpStatus status, String message) {
    return new JsonResponse(status, TextNode.valueOf(message));
  }

  private static HttpResponse respond(ServiceRequestContext context, JsonResponse response) {
    var body = response.body();
    if (body == null) {
      return HttpResponse.of(response.status(), MediaType.PLAIN_TEXT_UTF_8, "");
    }
    return JsonBody.respond(
        context,
        response.status(),
        PdJson.MAPPER.writerWithDefaultPrettyPrinter(),
        body,
        response.status().isServerError() ? "\n" : "");
  }

  /// A response status and its optional JSON body.
  public record JsonResponse(HttpStatus status, @Nullable JsonNode body) {}
}
