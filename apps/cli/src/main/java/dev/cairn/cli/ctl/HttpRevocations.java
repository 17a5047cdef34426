package dev.cairn.cli.ctl;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.net.http.JsonHttpClient;
import dev.cairn.net.revocation.RevocationRoute;
import dev.cairn.net.revocation.RevokedKeys;
import dev.cairn.rpc.channel.HostPort;
import dev.cairn.tools.replicate.ClusterRevocations;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Reads and adds to a cluster's revoked keys by the routes that `cairn cert revoke` uses.
///
/// @param http is closed with it
public record HttpRevocations(List<String> pd, JsonHttpClient http) implements ClusterRevocations {
  @Override
  public Optional<RevokedKeys> list() {
    var failures = new ArrayList<String>();
    for (var member : pd) {
      var uri =
          http.uri(
              HostPort.parseTarget(member, "a PD address"),
              RevocationRoute.PD_PREFIX + RevocationRoute.PATH);
      try {
        var response = http.send("GET", uri, null);
        switch (response.statusCode()) {
          case 200 -> {
            // A member that answers a caller without a certificate asks for none.
            return Optional.of(RevokedKeys.fromJson(response.body()))
                .filter(_ -> http.hasCertificate());
          }
          // Every role may read the route, so a 403 is from a member without mutual TLS.
          case 403, 404 -> {
            return Optional.empty();
          }
          default -> failures.add(member + ": HTTP status " + response.statusCode());
        }
      } catch (IOException e) {
        failures.add(member + ": " + e.getMessage());
      }
    }
    throw new CairnException(
        ErrorCode.PD_UNREACHABLE, "PD is unreachable: " + String.join("; ", failures));
  }

  @Override
  public List<String> add(RevokedKeys keys) {
    return TlsRoutesClient.askAll(
            TlsRoutesClient.ofCluster(pd, http), server -> server.revoke(keys))
        .stream()
        .filter(answer -> answer.value() == null)
        .map(answer -> answer.server() + ": " + answer.failure())
        .toList();
  }

  @Override
  public void close() {
    http.close();
  }
}
