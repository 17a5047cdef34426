package dev.cairn.server;

import dev.cairn.base.env.Env;
import dev.cairn.engine.encryption.DataEncryption;
import dev.cairn.net.access.AccessControl;
import dev.cairn.net.debug.DebugRoutes;
import dev.cairn.net.ready.CertificateChecks;
import dev.cairn.net.ready.Readiness;
import dev.cairn.net.ready.ReadyMetrics;
import dev.cairn.net.ready.ReadyRoutes;
import dev.cairn.net.revocation.RevocationRoute;
import dev.cairn.net.status.StatusAddress;
import dev.cairn.net.status.StatusGuard;
import dev.cairn.net.status.StatusReply;
import dev.cairn.net.status.StatusRoute;
import dev.cairn.net.status.StatusRoutes;
import dev.cairn.net.status.StatusServer;
import dev.cairn.net.status.TlsRoute;
import dev.cairn.rpc.channel.HostPort;
import dev.cairn.server.config.SettingsRoutes;
import dev.cairn.server.extension.Teardown;
import dev.cairn.server.grpc.access.StorePermissions;
import dev.cairn.server.ready.StoreChecks;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs a store's readiness checks and its HTTP status port.
final class StatusComponent implements AutoCloseable {
  private final Readiness readiness;
  private final HostPort address;
  private final List<StatusRoute> routes = new ArrayList<>();
  private final Teardown teardown;

  /// Starts the checks and binds the port.
  ///
  /// @param unwatched runs the checks on a thread that they do not watch themselves
  /// @param access null without roles
  /// @param livenessProblems why the store is not alive; empty while it is
  StatusComponent(
      ServerContext context,
      Env unwatched,
      StoreChecks.Dependencies checked,
      ClusterConnections cluster,
      @Nullable AccessControl access,
      DataEncryption encryption,
      Supplier<List<String>> livenessProblems) {
    var tls = cluster.tls();
    try (var opened = new Teardown()) {
      readiness = Readiness.open(unwatched, "ready", StoreChecks.of(checked), context.onFatal());
      opened.push("readiness", readiness::close);
      ReadyMetrics.register(context.metrics(), readiness);
      CertificateChecks.registerMetric(context.metrics(), tls);

      var listen = HostPort.parse(context.config().server().statusAddr(), "--status-addr");
      routes.addAll(ReadyRoutes.of(readiness));
      routes.add(StatusRoutes.status());
      routes.add(TlsRoute.of("", tls));
      var keys = StatusRoutes.json("/encryption", query -> encryption.report("", query));
      routes.add(tls.isMutual() ? keys.guarded() : keys);
      routes.add(RevocationRoute.of("", cluster.revocations()));
      routes.addAll(SettingsRoutes.of(context.settings()));
      routes.addAll(DebugRoutes.all());
      routes.add(StatusRoutes.metrics(context.metrics()));
      routes.add(StatusRoutes.live(livenessProblems));
      routes.replaceAll(route -> readOnlyWhile(cluster::mayMissRevocations, route));
      var server =
          StatusServer.start(
              new StatusAddress(listen.host(), listen.port(), "--status-addr"),
              tls,
              routes,
              context.env().loops(),
              access == null ? null : new StatusGuard(access, StorePermissions.CORE));
      opened.push("status port", server::close);
      address = new HostPort(server.address().host(), server.address().port());
      teardown = opened.transfer();
    }
  }

  private static StatusRoute readOnlyWhile(BooleanSupplier mayMissRevocations, StatusRoute route) {
    var change = route.changing();
    if (change == null) {
      return route;
    }
    var refusal =
        StatusReply.text(
            503, "the store accepts no change until it has the revoked keys from PD\n");
    return route.with(
        new StatusRoute.Handler() {
          @Override
          public StatusReply answer(String body) {
            return mayMissRevocations.getAsBoolean() ? refusal : change.answer(body);
          }

          @Override
          public StatusReply answerTidb(String body) {
            return mayMissRevocations.getAsBoolean() ? refusal : change.answerTidb(body);
          }
        });
  }

  /// The registered routes, each as an HTTP method and a path.
  Stream<String> routes() {
    return Stream.concat(
        routes.stream().map(route -> "GET " + route.path()),
        routes.stream()
            .filter(route -> route.changing() != null)
            .map(route -> "POST " + route.path()));
  }

  HostPort address() {
    return address;
  }

  /// Runs the readiness checks now instead of at the next interval.
  void recheckReadiness() {
    readiness.checkNow();
  }

  @Override
  public void close() {
    teardown.close();
  }
}
