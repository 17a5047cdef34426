package dev.cairn.gateway.source;

import dev.cairn.gateway.config.GatewayConfig;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.eclipse.milo.opcua.sdk.client.OpcUaClient;
import org.eclipse.milo.opcua.stack.core.NodeIds;
import org.eclipse.milo.opcua.stack.core.UaException;
import org.eclipse.milo.opcua.stack.core.UaServiceFaultException;
import org.eclipse.milo.opcua.stack.core.types.builtin.DateTime;
import org.eclipse.milo.opcua.stack.core.types.builtin.NodeId;
import org.eclipse.milo.opcua.stack.core.types.builtin.StatusCode;
import org.eclipse.milo.opcua.stack.core.types.enumerated.TimestampsToReturn;
import org.eclipse.milo.opcua.stack.core.types.structured.CloseSessionRequest;
import org.eclipse.milo.opcua.stack.core.util.Unit;
import org.jspecify.annotations.Nullable;

/// A session with an OPC UA server. Milo reactivates it after a broken connection.
///
/// @param id changes if Milo has had to create another session
record OpcuaSession(OpcUaClient client, NodeId id) {
  /// Longer than Milo's back-off.
  private static final Duration TIMEOUT = Duration.ofSeconds(40);

  static OpcuaSession open(GatewayConfig.Opcua config)
      throws IOException, UaException, ExecutionException, InterruptedException {
    var client = OpcuaClients.create(config);
    try {
      var _ = await(client.connectAsync());
      return new OpcuaSession(client, await(client.getSessionAsync()).getSessionId());
    } catch (ExecutionException | InterruptedException e) {
      var _ = client.disconnectAsync();
      throw e;
    }
  }

  static <T> T await(CompletableFuture<T> call) throws ExecutionException, InterruptedException {
    return call.copy().orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS).get();
  }

  /// The server's reason for refusing a request. Throws `failure` if the server did not answer.
  static StatusCode refusal(ExecutionException failure) throws ExecutionException {
    if (failure.getCause() instanceof UaServiceFaultException fault) {
      return fault.getStatusCode();
    }
    throw failure;
  }

  static <T> List<T> list(T @Nullable [] array) {
    return array == null ? List.of() : Arrays.asList(array);
  }

  /// Names this run of the server, since another may reuse subscription ids. Empty if unknown.
  String serverRun() throws ExecutionException, InterruptedException {
    var values =
        await(
            client.readValuesAsync(
                0, TimestampsToReturn.Neither, List.of(NodeIds.Server_ServerStatus_StartTime)));
    return !values.isEmpty()
            && values.getFirst().value().value() instanceof DateTime start
            && start.getUtcTime() > 0
        ? client.getConfig().getEndpoint().getServer().getApplicationUri()
            + " "
            + start.getUtcTime()
        : "";
  }

  /// Waits for the reactivation, and returns false if the server has ended the session.
  boolean resume() throws ExecutionException, InterruptedException {
    try {
      return await(client.getSessionAsync()).getSessionId().equals(id);
    } catch (ExecutionException e) {
      var _ = refusal(e);
      return false;
    }
  }

  /// Closes the session and deletes its subscriptions.
  CompletableFuture<?> close() {
    return client.disconnectAsync();
  }

  /// Closes the session, and leaves its subscriptions for another.
  CompletableFuture<?> detach() {
    // Milo's own request would delete them, so it must come too late or not at all.
    return client
        .getSessionAsync()
        .thenCompose(session ->
            client.sendRequestAsync(
                new CloseSessionRequest(
                    client.newRequestHeader(session.getAuthenticationToken()), false)))
        .orTimeout(500, TimeUnit.MILLISECONDS)
        .handle((_, _) -> client.getTransport())
        .thenCompose(transport -> transport.disconnect())
        .exceptionally(_ -> Unit.VALUE)
        .thenCompose(_ -> client.disconnectAsync());
  }
}
