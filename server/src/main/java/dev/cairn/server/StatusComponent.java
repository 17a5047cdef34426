package dev.cairn.server;

import dev.cairn.base.env.Env;
import dev.cairn.net.channel.HostPort;
import dev.cairn.net.debug.DebugRoutes;
import dev.cairn.net.ready.Readiness;
import dev.cairn.net.ready.ReadyMetrics;
import dev.cairn.net.ready.ReadyRoutes;
import dev.cairn.net.status.StatusAddress;
import dev.cairn.net.status.StatusRoutes;
import dev.cairn.net.status.StatusServer;
import dev.cairn.net.tls.Tls;
import dev.cairn.server.config.SettingsRoutes;
import dev.cairn.server.ready.StoreChecks;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/// Runs a store's readiness checks and its HTTP status port.
final class StatusComponent implements AutoCloseable {
  private final Readiness readiness;
  private final HostPort address;
  private final Teardown teardown;

  /// Starts the checks and binds the port.
  ///
  /// @param unwatched runs the checks on a thread that they do not watch themselves
  /// @param livenessProblems why the store is not alive; empty while it is
  StatusComponent(
      ServerContext context,
      Env unwatched,
      StoreChecks.Dependencies checked,
      Tls tls,
      Supplier<List<String>> livenessProblems) {
    try (var opened = new Teardown()) {
      readiness = Readiness.open(unwatched, "ready", StoreChecks.of(checked), context.onFatal());
      opened.push("readiness", readiness::close);
      ReadyMetrics.register(context.metrics(), readiness);

      var listen = HostPort.parse(context.config().server().statusAddr(), "--status-addr");
      var routes = new ArrayList<>(ReadyRoutes.of(readiness));
      routes.add(StatusRoutes.status());
      routes.addAll(SettingsRoutes.of(context.settings()));
      routes.addAll(DebugRoutes.all());
      routes.add(StatusRoutes.metrics(context.metrics()));
      routes.add(StatusRoutes.live(livenessProblems));
      var server =
          StatusServer.start(
              new StatusAddress(listen.host(), listen.port(), "--status-addr"),
              tls,
              routes,
              context.env().loops());
      opened.push("status port", server::close);
      address = new HostPort(server.address().host(), server.address().port());
      teardown = opened.transfer();
    }
  }

  HostPort address() {
    return address;
  }

  /// Runs the readiness checks now instead of at the next interval.
  void recheckReadiness() {
    readiness.lookNow();
  }

  @Override
  public void close() {
    teardown.close();
  }
}
