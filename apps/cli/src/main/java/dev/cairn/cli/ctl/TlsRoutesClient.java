package dev.cairn.cli.ctl;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.net.http.JsonHttpClient;
import dev.cairn.net.pdapi.PdJson;
import dev.cairn.net.pdapi.TlsResponse;
import dev.cairn.net.revocation.RevocationRoute;
import dev.cairn.net.revocation.RevokedKeys;
import dev.cairn.net.status.TlsRoute;
import dev.cairn.rpc.channel.HostPort;
import dev.cairn.tools.io.ErrorLine;
import dev.cairn.tools.io.PdHttpClient;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A client of the certificate routes of one PD member or store. Its calls throw [CairnException].
///
/// @param address throws if the server has no usable one
/// @param prefix what precedes the routes' paths
record TlsRoutesClient(
    String title, Supplier<HostPort> address, String prefix, JsonHttpClient http) {
  /// What one server has answered, or else why it has not.
  record Answer<T>(String server, @Nullable T value, String failure) {}

  /// The PD members, and the stores that have not been removed.
  static List<TlsRoutesClient> ofCluster(List<String> endpoints, JsonHttpClient http) {
    var pd = new PdHttpClient(endpoints, http);
    var servers = new ArrayList<TlsRoutesClient>();
    for (var member : pd.members().members()) {
      servers.add(
          new TlsRoutesClient(
              "PD member " + member.name(),
              () -> HostPort.parseTarget(member.clientUrl(), "its client URL"),
              RevocationRoute.PD_PREFIX,
              http));
    }
    for (var entry : pd.stores()) {
      var store = entry.store();
      servers.add(
          new TlsRoutesClient(
              StoreNames.describe(store), () -> StoreStatusClient.statusAddress(store), "", http));
    }
    return servers;
  }

  /// Calls all servers at once, so that one that is down delays no other.
  static <T> List<Answer<T>> askAll(
      List<TlsRoutesClient> servers, Function<TlsRoutesClient, T> call) {
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      var answers =
          servers.stream()
              .map(server -> CompletableFuture.supplyAsync(() -> server.ask(call), threads))
              .toList();
      return answers.stream().map(CompletableFuture::join).toList();
    }
  }

  private <T> Answer<T> ask(Function<TlsRoutesClient, T> call) {
    try {
      return new Answer<>(title, call.apply(this), "");
    } catch (CairnException | IllegalArgumentException e) {
      return new Answer<>(title, null, String.valueOf(e.getMessage()));
    }
  }

  /// The keys of the server's certificate and CAs.
  Set<String> keysInUse() {
    var loaded =
        PdJson.read(
            TlsRoute.PATH,
            PdHttpClient.parse(body(send("GET", TlsRoute.PATH, null))),
            TlsResponse.class);
    var keys = new HashSet<>(loaded.authorities());
    keys.add(loaded.ownKey());
    return keys;
  }

  RevokedKeys revoked() {
    return RevokedKeys.fromJson(body(send("GET", RevocationRoute.PATH, null)));
  }

  /// Returns all keys that the server has revoked.
  RevokedKeys revoke(RevokedKeys keys) {
    return RevokedKeys.fromJson(body(send("POST", RevocationRoute.PATH, keys.toJson())));
  }

  private HttpResponse<String> send(String method, String path, @Nullable String json) {
    var target = address.get();
    try {
      return http.send(method, http.uri(target, prefix + path), json);
    } catch (IOException e) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED, "unreachable at " + target + ": " + e.getMessage(), e);
    }
  }

  private static String body(HttpResponse<String> response) {
    if (response.statusCode() == 200) {
      return response.body();
    }
    throw new CairnException(ErrorCode.REQUEST_FAILED, ErrorLine.joinLines(response.body()));
  }
}
