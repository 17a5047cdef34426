package dev.cairn.dashboard;

import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServerBuilder;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.cairn.base.env.Loops;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.dashboard.history.HistoryService;
import dev.cairn.pd.api.admission.ShedQueries;
import dev.cairn.pd.extension.LeaderCore;
import dev.cairn.pd.extension.MemberContext;
import dev.cairn.pd.extension.PdExtension;
import dev.cairn.pd.extension.TermBuilder;
import dev.cairn.pd.feature.backup.BackupSchedules;
import dev.cairn.pd.feature.backup.LogBackupTasks;
import dev.cairn.pd.feature.fence.FenceStore;
import dev.cairn.pd.service.etcd.BlockingEtcd;
import java.util.ArrayList;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The dashboard of one PD member: keeps its history, registers its routes and runs their requests
/// on its own threads. A request that fails gets an error response and does not affect PD.
/// Thread-safe.
public final class Dashboard implements PdExtension {
  private static final Logger log = LoggerFactory.getLogger(Dashboard.class);

  private static final String ROOT = "/dashboard";
  private static final String ASSETS = ROOT + "/assets/";
  private static final String API = ROOT + "/api/";
  private static final int THREADS = 3;
  private static final int QUEUE_MAX = 256;

  private final MemberContext member;
  private final Loops.Pool pool;
  private final HistoryService history;

  /// Adds the dashboard to every PD member that has this module on its class path.
  public static final class Provider implements PdExtension.Provider {
    @Override
    public PdExtension open(MemberContext member) {
      return new Dashboard(member);
    }
  }

  private Dashboard(MemberContext member) {
    this.member = member;
    this.pool = member.env().loops().pool("pd-dashboard", THREADS, QUEUE_MAX, member.onFatal());
    this.history =
        new HistoryService(member.env(), cursor -> PeerHistoryRoute.fetch(member, cursor));
    HistoryMetrics.register(member.metrics(), history);
  }

  @Override
  public void addMemberRoutes(ServerBuilder server) {
    server.decoratorUnder(
        ROOT + "/",
        new BrowserPolicy(
            member.membership(), scheme(), member.config().security().redactInfoLog()));
    get(server, ROOT, (_, _) -> HttpResponse.ofRedirect(ROOT + "/"));
    get(server, ROOT + "/", (context, _) -> asset(context, "index.html"));
    get(
        server,
        "prefix:" + ASSETS,
        (context, _) -> asset(context, context.path().substring(ASSETS.length())));
  }

  @Override
  public Map<String, HttpService> peerRoutes() {
    return Map.of(PeerHistoryRoute.PATH, new PeerHistoryRoute(member, history));
  }

  @Override
  public void startTerm(LeaderCore core, TermBuilder term) {
    var schedules = term.get(BackupSchedules.class);
    var leader =
        new LeaderState(
            core.oracle().clock(),
            core.driver(),
            member.config().healthCheck(),
            core.members()::isAlive,
            new Keyspaces(core.driver(), core.keyspaces()),
            core.safePoints(),
            term.get(LogBackupTasks.class),
            core.probes().peerLogReader(),
            new BlockingEtcd(core.etcd())::list,
            term.get(FenceStore.class)::current,
            () -> schedules.status().toJson(),
            schedules::runs,
            term.get(ShedQueries.class)::sample);
    var recorder = history.startRecording(leader.driver(), member.membership().self().name());
    term.onStop(history::stopRecording);
    var nodes = new ReadinessClient(member.tls(), leader.clock());
    var live = LiveViews.of(leader, member.membership(), scheme(), nodes);
    term.addHeartbeatListener(new HistoryReports(recorder, live));
    term.addPages(leaderRoutes(leader, live));
  }

  private Consumer<ServerBuilder> leaderRoutes(LeaderState leader, LiveViews live) {
    var views =
        new TreeMap<>(HistoryViews.of(history.history(), leader.driver(), member.env().clock()));
    views.putAll(live.byName());
    return server -> {
      views.forEach((name, view) ->
          get(
              server,
              API + name,
              (context, _) -> run(context, () -> answer(context, view, leader))));
      server.serviceUnder(API, (context, _) -> refuse(context, views.keySet()));
    };
  }

  private static void get(ServerBuilder server, String path, HttpService service) {
    server.route().path(path).methods(HttpMethod.GET, HttpMethod.HEAD).build(service);
  }

  private static HttpResponse refuse(ServiceRequestContext context, Set<String> views) {
    if (context.method() == HttpMethod.GET || context.method() == HttpMethod.HEAD) {
      return JsonResponses.error(
          HttpStatus.NOT_FOUND, "no such view; available: " + String.join(", ", views));
    }
    context.addAdditionalResponseHeader(HttpHeaderNames.ALLOW, "GET, HEAD");
    return JsonResponses.error(HttpStatus.METHOD_NOT_ALLOWED, "the dashboard is read-only");
  }

  private HttpResponse asset(ServiceRequestContext context, String name) {
    var cachedTags = context.request().headers().get(HttpHeaderNames.IF_NONE_MATCH, "");
    return run(context, () -> DashboardAssets.serve(name, cachedTags));
  }

  private HttpResponse answer(
      ServiceRequestContext context, DashboardView view, LeaderState leader) {
    boolean redacted =
        member.config().security().redactInfoLog()
            || context.request().headers().contains(BrowserPolicy.REDACT_HEADER);
    var request = new ViewRequest(context.queryParams(), redacted);
    try {
      return JsonResponses.ok(meta(redacted, leader), view.answer(request));
    } catch (IllegalArgumentException e) {
      return JsonResponses.error(
          HttpStatus.BAD_REQUEST, request.message(String.valueOf(e.getMessage())));
    } catch (NoSuchElementException e) {
      return JsonResponses.error(HttpStatus.NOT_FOUND, String.valueOf(e.getMessage()));
    }
  }

  private JsonResponses.Meta meta(boolean redacted, LeaderState leader) {
    var membership = member.membership();
    var urls = new ArrayList<JsonResponses.MemberUrl>();
    for (var each : membership.allMembers()) {
      MemberOrigins.of(each, scheme())
          .ifPresent(url -> urls.add(new JsonResponses.MemberUrl(each.name(), url)));
    }
    return new JsonResponses.Meta(
        member.env().clock().wallMillis(),
        Long.toUnsignedString(membership.clusterId()),
        member.version(),
        membership.self().name(),
        redacted,
        leader.driver().isApiV2(),
        urls,
        storeNames(leader));
  }

  private static Map<Long, String> storeNames(LeaderState leader) {
    var names = new TreeMap<Long, String>();
    leader.driver().stores().forEach(store -> names.put(store.id(), store.meta().name()));
    names.values().removeIf(String::isEmpty);
    return names;
  }

  private HttpResponse run(ServiceRequestContext context, Supplier<HttpResponse> handler) {
    var response = new CompletableFuture<HttpResponse>();
    boolean accepted =
        pool.tryExecute(() -> {
          try {
            response.complete(handler.get());
          } catch (RuntimeException e) {
            response.complete(failure(context, e));
          }
        });
    return accepted
        ? HttpResponse.of(response)
        : JsonResponses.error(HttpStatus.SERVICE_UNAVAILABLE, "the dashboard is busy; try again");
  }

  private static HttpResponse failure(ServiceRequestContext context, RuntimeException thrown) {
    if (thrown instanceof CairnException e && e.code() == ErrorCode.PD_NOT_LEADING) {
      return JsonResponses.error(
          HttpStatus.SERVICE_UNAVAILABLE, "this PD member is no longer the leader; try again");
    }
    log.atError()
        .addKeyValue("path", context.path())
        .setCause(thrown)
        .log("dashboard request failed with 500; PD keeps running; report this as a bug");
    return JsonResponses.error(HttpStatus.INTERNAL_SERVER_ERROR, "internal error; see PD's log");
  }

  private String scheme() {
    return member.tls().tls().scheme();
  }

  @Override
  public void close() {
    history.close();
    pool.close();
  }
}
