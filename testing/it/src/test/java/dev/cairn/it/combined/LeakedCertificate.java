package dev.cairn.it.combined;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.it.cluster.Member;
import io.grpc.ConnectivityState;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/// A second key with the administrator's name, which is connected to every server and is revoked
/// during a fault.
final class LeakedCertificate implements AutoCloseable {
  static final String NAME = "leaked";
  private static final int CALL_SECONDS_MAX = 30;

  private final SecuredSite cluster;
  private final Nemesis nemesis;
  private final ClusterConnection connection;

  LeakedCertificate(SecuredSite cluster, Nemesis nemesis) {
    this.cluster = cluster;
    this.nemesis = nemesis;
    this.connection = cluster.connect(NAME);
  }

  void awaitServed() {
    awaitAnswers("every server serves the leaked key", connection);
  }

  /// Needs the confirmation of only some servers. The others must learn it from those.
  void revoke() {
    var confirmed = Pattern.compile("on all 6 servers|[3-5] of 6 servers have confirmed");
    Log.info(
        nemesis.await(
            "the revocation", () -> cluster.revoke(NAME).output(), confirmed.asPredicate()));
  }

  void awaitShutOut() {
    cluster.cairnUntilDone("cert", "revoked");
    awaitAnswers("every server serves the administrator", cluster.admin());
    for (var server : cluster.servers().members()) {
      assertThat(call(connection, server))
          .as("the leaked key at " + server.name())
          .isNotEqualTo(Status.Code.OK);
    }
  }

  private void awaitAnswers(String what, ClusterConnection caller) {
    for (var server : cluster.servers().members()) {
      nemesis.await(what, () -> call(caller, server), Status.Code.OK::equals);
    }
  }

  private static Status.Code call(ClusterConnection caller, Member server) {
    if (caller.channels().channel(server.address()).getState(false)
        == ConnectivityState.TRANSIENT_FAILURE) {
      // The channel would repeat its last error without asking the server.
      caller.channels().drop(server.address());
    }
    try {
      var _ =
          HealthGrpc.newBlockingStub(caller.channels().channel(server.address()))
              .withDeadlineAfter(CALL_SECONDS_MAX, TimeUnit.SECONDS)
              .check(HealthCheckRequest.getDefaultInstance());
      return Status.Code.OK;
    } catch (StatusRuntimeException e) {
      return e.getStatus().getCode();
    }
  }

  @Override
  public void close() {
    connection.close();
  }
}
