package dev.cairn.gateway.source;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.gateway.config.GatewayConfig;
import dev.cairn.gateway.mapping.Mapping;
import dev.cairn.gateway.mapping.Problem;
import dev.cairn.gateway.mapping.Reading;
import dev.cairn.gateway.storage.Content;
import dev.cairn.gateway.storage.Inbox;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.eclipse.milo.opcua.sdk.client.OpcUaClient;
import org.eclipse.milo.opcua.sdk.client.SessionActivityListener;
import org.eclipse.milo.opcua.sdk.client.UaSession;
import org.eclipse.milo.opcua.sdk.client.subscriptions.OpcUaMonitoredItem;
import org.eclipse.milo.opcua.sdk.client.subscriptions.OpcUaSubscription;
import org.eclipse.milo.opcua.stack.core.UaException;
import org.eclipse.milo.opcua.stack.core.UaRuntimeException;
import org.eclipse.milo.opcua.stack.core.types.builtin.DataValue;
import org.eclipse.milo.opcua.stack.core.types.builtin.ExpandedNodeId;
import org.eclipse.milo.opcua.stack.core.types.builtin.StatusCode;
import org.eclipse.milo.opcua.stack.core.types.builtin.unsigned.UInteger;

/// Subscribes to the mapped variables of an OPC UA server. A full inbox delays the next publish
/// request, so the server queues the changes.
public record OpcuaSource(GatewayConfig.Opcua config, List<Mapping.Node> nodes, Intake intake)
    implements Connection {
  public static final String NAME = "opcua";

  private static final int SERVER_QUEUE_VALUES = 1_000;
  private static final int NOTIFICATIONS_PER_PUBLISH_MAX = 1_000;
  private static final Duration LIFETIME = Duration.ofHours(1);
  private static final Duration NODE_RETRY_INTERVAL = Duration.ofSeconds(10);

  /// The status bits of a value that follows discarded ones (OPC 10000-4, StatusCode).
  private static final long OVERFLOW = 0x480;

  /// Throws [CairnException] for an unusable setting.
  public OpcuaSource {
    var _ = OpcuaClients.settings(config);
    if (nodes.isEmpty()) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID, "opcua.url needs a mapping with a table [opcua.DEVICE]");
    }
    for (var node : nodes) {
      try {
        var _ = ExpandedNodeId.parse(node.id());
      } catch (UaRuntimeException | IllegalArgumentException e) {
        throw new CairnException(
            ErrorCode.CONFIG_INVALID,
            "the mapping of "
                + node.device()
                + " has '"
                + node.id()
                + "' instead of a node id such as ns=2;s=Temperature",
            e);
      }
    }
  }

  @Override
  public void run(Consumer<String> report)
      throws IOException, ExecutionException, InterruptedException {
    try {
      var client = OpcuaClients.create(config);
      try {
        follow(client, report);
      } finally {
        var _ = client.disconnectAsync();
      }
    } catch (UaException | UaRuntimeException e) {
      throw new ExecutionException(e);
    }
  }

  private void follow(OpcUaClient client, Consumer<String> report)
      throws IOException, UaException, ExecutionException, InterruptedException {
    var listener = new Listener(this, new ArrayBlockingQueue<>(1));
    client.addSessionActivityListener(listener);
    client.connectAsync().get();
    // While the inbox is full, each new subscription would hold further values.
    intake.inbox().put(Inbox.Message.of(NAME, Content.NONE, 0, () -> {}));
    var subscription = new OpcUaSubscription(client, (double) config.interval().toMillis());
    subscription.setMaxNotificationsPerPublish(UInteger.valueOf(NOTIFICATIONS_PER_PUBLISH_MAX));
    subscription.setSubscriptionListener(listener);
    long intervalMillis = config.interval().toMillis();
    subscription.setLifetimeCount(
        UInteger.valueOf(
            Math.max(
                subscription.getLifetimeCount().longValue(),
                LIFETIME.toMillis() / intervalMillis)));
    subscription.create();
    for (var node : nodes) {
      var id =
          ExpandedNodeId.parse(node.id())
              .toNodeId(client.getNamespaceTable())
              .orElseThrow(() -> new IOException("the server lacks the namespace of " + node.id()));
      var item = OpcUaMonitoredItem.newDataItem(id);
      item.setSamplingInterval((double) config.interval().toMillis());
      item.setQueueSize(UInteger.valueOf(SERVER_QUEUE_VALUES));
      item.setUserObject(node);
      subscription.addMonitoredItem(item);
    }
    String end = null;
    while (end == null) {
      report.accept(
          subscription.createMonitoredItems().stream()
              .filter(result -> !result.isGood())
              .map(result ->
                  "cannot monitor "
                      + node(result.monitoredItem()).id()
                      + ": "
                      + result.operationResult().orElse(result.serviceResult()))
              .findFirst()
              .orElse(""));
      end = listener.ends.poll(NODE_RETRY_INTERVAL.toSeconds(), TimeUnit.SECONDS);
    }
    intake
        .tally()
        .skip(NAME, Problem.Reason.LOST, "changes are missed until the next subscription");
    throw new IOException(end);
  }

  private static Mapping.Node node(OpcUaMonitoredItem item) {
    return (Mapping.Node) item.getUserObject().orElseThrow();
  }

  private void receive(Mapping.Node node, DataValue value) {
    if ((value.statusCode().value() & OVERFLOW) == OVERFLOW) {
      intake
          .tally()
          .skip(NAME, Problem.Reason.LOST, "the server's queue for " + node.id() + " overflowed");
    }
    try {
      var reading =
          Reading.of(
              node.device(),
              Reading.toNanos(time(value)),
              List.of(new Reading.Value(node.series(), number(value))));
      intake.inbox().put(Inbox.Message.of(NAME, new Content.Export(List.of(reading)), 0, () -> {}));
    } catch (IllegalArgumentException e) {
      intake.tally().skip(NAME, Problem.Reason.UNDECODABLE, node.id() + ": " + e.getMessage());
    }
  }

  /// The server's time, if it gives one. The source's is that of the last change, so a value that
  /// returns after a fault would seem older than the fault.
  private static Instant time(DataValue value) {
    for (var time : Arrays.asList(value.serverTime(), value.sourceTime())) {
      if (time != null && time.getJavaTime() > 0) {
        return time.getJavaInstant();
      }
    }
    return Instant.now();
  }

  /// NaN unless the quality is good, so that a failed sensor does not keep its last value.
  private static double number(DataValue value) {
    return switch (value.statusCode().isGood() ? value.value().value() : null) {
      case null -> Double.NaN;
      case Boolean flag -> flag ? 1 : 0;
      case Number number -> Double.parseDouble(number.toString());
      default -> throw new IllegalArgumentException("the value is neither a number nor a Boolean");
    };
  }

  /// @param ends gets the first reason to reconnect
  private record Listener(OpcuaSource source, BlockingQueue<String> ends)
      implements OpcUaSubscription.SubscriptionListener, SessionActivityListener {
    @Override
    public void onDataReceived(
        OpcUaSubscription subscription, List<OpcUaMonitoredItem> items, List<DataValue> values) {
      for (int i = 0; i < items.size(); i++) {
        source.receive(node(items.get(i)), values.get(i));
      }
    }

    @Override
    public void onNotificationDataLost(OpcUaSubscription subscription) {
      ends.offer("notifications were lost");
    }

    @Override
    public void onWatchdogTimerElapsed(
        OpcUaSubscription subscription) { // Silence is expected while the gateway pushes back.
      if (!source.intake.inbox().isFull()) {
        ends.offer("the subscription is silent");
      }
    }

    @Override
    public void onStatusChanged(OpcUaSubscription subscription, StatusCode status) {
      ends.offer("the subscription has ended: " + status);
    }

    @Override
    public void onSessionInactive(UaSession session) {
      ends.offer("the session is lost");
    }
  }
}
