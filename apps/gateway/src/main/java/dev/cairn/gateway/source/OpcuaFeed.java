package dev.cairn.gateway.source;

import static org.eclipse.milo.opcua.stack.core.types.builtin.unsigned.Unsigned.uint;

import dev.cairn.base.error.CairnException;
import dev.cairn.gateway.mapping.Problem;
import dev.cairn.gateway.storage.Content;
import dev.cairn.gateway.storage.Inbox;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.eclipse.milo.opcua.sdk.client.OpcUaClient;
import org.eclipse.milo.opcua.stack.core.StatusCodes;
import org.eclipse.milo.opcua.stack.core.types.builtin.StatusCode;
import org.eclipse.milo.opcua.stack.core.types.builtin.unsigned.UInteger;
import org.eclipse.milo.opcua.stack.core.types.structured.DataChangeNotification;
import org.eclipse.milo.opcua.stack.core.types.structured.MonitoredItemNotification;
import org.eclipse.milo.opcua.stack.core.types.structured.NotificationMessage;
import org.eclipse.milo.opcua.stack.core.types.structured.StatusChangeNotification;
import org.eclipse.milo.opcua.stack.core.types.structured.SubscriptionAcknowledgement;
import org.eclipse.milo.opcua.stack.core.types.structured.TransferResult;
import org.jspecify.annotations.Nullable;

/// Moves the notifications of one subscription into the inbox, in order (OPC 10000-4, Publish and
/// Republish). A notification is acknowledged after its values and the position behind it are
/// stored. For one thread.
final class OpcuaFeed {
  private static final long SEQUENCE_MAX = 0xFFFF_FFFFL;
  private static final int REPUBLISH_MAX = 10_000;

  /// The status bits of a value next to discarded ones (OPC 10000-4, StatusCode).
  private static final long OVERFLOW = 0x480;

  private final Intake intake;
  private final OpcuaValues values;
  private final OpcuaItems items;
  private final UInteger id;

  /// The sequence numbers before which all is in the inbox, stored, and recorded as stored.
  private long next;

  private volatile long stored;
  private long recorded;

  private List<UInteger> available = List.of();
  private boolean serverRetains;

  /// A server may spend a sequence number on telling the old session of a transfer.
  private int transferNotices;

  private Instant lastResponse = Instant.EPOCH;
  private long awayMillis;

  /// The subscription cannot be continued.
  static final class EndedException extends IOException {
    EndedException(String cause) {
      super(cause);
    }
  }

  OpcuaFeed(Intake intake, OpcuaValues values, OpcuaItems items, long position) {
    this.intake = intake;
    this.values = values;
    this.items = items;
    this.id = uint(items.state().subscriptionId());
    next = position;
    stored = position;
    recorded = position;
  }

  OpcuaItems items() {
    return items;
  }

  UInteger id() {
    return id;
  }

  boolean hasUnstored() {
    return stored != next;
  }

  /// Sequence numbers wrap around to 1.
  static long after(long number) {
    return number % SEQUENCE_MAX + 1;
  }

  /// Negative if `to` is the earlier one.
  static long distance(long from, long to) {
    long ahead = Math.floorMod(to - from, SEQUENCE_MAX);
    return ahead > SEQUENCE_MAX / 2 ? ahead - SEQUENCE_MAX : ahead;
  }

  /// Takes over the subscription, and fetches what the server sent to the old session.
  StatusCode transfer(OpcUaClient client)
      throws IOException, ExecutionException, InterruptedException {
    List<TransferResult> results;
    try {
      results =
          OpcuaSession.list(
              OpcuaSession.await(client.transferSubscriptionsAsync(List.of(id), false))
                  .getResults());
    } catch (ExecutionException e) {
      return OpcuaSession.refusal(e);
    }
    var status = results.isEmpty() ? StatusCode.BAD : results.getFirst().getStatusCode();
    if (status.isGood()) {
      note(results.getFirst().getAvailableSequenceNumbers());
      for (var number : available) {
        republishBefore(client, after(number.longValue()));
      }
      transferNotices++;
    }
    return status;
  }

  private void note(UInteger @Nullable [] numbers) {
    available = OpcuaSession.list(numbers);
    serverRetains |= !available.isEmpty();
  }

  /// Handles one response, and returns whether the server has no more.
  boolean publish(OpcUaClient client) throws IOException, ExecutionException, InterruptedException {
    record();
    var acknowledgements =
        available.stream()
            .filter(number -> distance(number.longValue(), recorded) > 0)
            .map(number -> new SubscriptionAcknowledgement(id, number))
            .toList();
    if (!lastResponse.equals(Instant.EPOCH) || next != 1) {
      awayMillis =
          Math.max(awayMillis, Duration.between(lastResponse, intake.clock().now()).toMillis());
    }
    var response = OpcuaSession.await(client.publishAsync(acknowledgements));
    lastResponse = intake.clock().now();
    if (!response.getSubscriptionId().equals(id)) {
      return false;
    }
    note(response.getAvailableSequenceNumbers());
    var message = response.getNotificationMessage();
    long number = message.getSequenceNumber().longValue();
    boolean hasData = !OpcuaSession.list(message.getNotificationData()).isEmpty();
    // A keep-alive has the next number, and does not show whether the server retains messages.
    if (hasData || serverRetains || distance(next, number) > transferNotices) {
      republishBefore(client, number);
      transferNotices = 0;
    }
    if (hasData && number == next) {
      receive(client, message);
    }
    if (response.getMoreNotifications()) {
      return false;
    }
    awayMillis = 0;
    return true;
  }

  /// Records the items and the position. After a failure, the notifications stay unacknowledged.
  void record() {
    long position = stored;
    try {
      items.save();
      if (position != recorded) {
        items.state().writePosition(intake.states(), position);
        recorded = position;
      }
    } catch (CairnException _) {
      // The writer reports the outage, and the next call tries again.
    }
  }

  private void republishBefore(OpcUaClient client, long end)
      throws IOException, ExecutionException, InterruptedException {
    if (distance(next, end) > REPUBLISH_MAX) {
      throw new EndedException("the server skipped " + distance(next, end) + " notifications");
    }
    while (distance(next, end) > 0) {
      try {
        receive(
            client,
            OpcuaSession.await(client.republishAsync(id, uint(next))).getNotificationMessage());
      } catch (ExecutionException e) {
        var status = OpcuaSession.refusal(e);
        if (status.value() == StatusCodes.Bad_SessionIdInvalid
            || status.value() == StatusCodes.Bad_SessionClosed) {
          throw e;
        }
        if (!serverRetains || distance(next, end) > transferNotices) {
          lost("the server cannot send notification " + next + " again: " + status);
        }
        advance();
      }
    }
  }

  private void receive(OpcUaClient client, NotificationMessage message) throws EndedException {
    for (var data : OpcuaSession.list(message.getNotificationData())) {
      var decoded = data.decode(client.getStaticEncodingContext());
      if (decoded instanceof DataChangeNotification changes) {
        for (var change : OpcuaSession.list(changes.getMonitoredItems())) {
          receive(change);
        }
      } else if (decoded instanceof StatusChangeNotification change && change.getStatus().isBad()) {
        throw new EndedException("the subscription has ended: " + change.getStatus());
      }
    }
    advance();
  }

  private void receive(MonitoredItemNotification change) throws EndedException {
    var item = items.find(change.getClientHandle().longValue());
    if (item == null) {
      throw new EndedException("the subscription has an item that the gateway has not recorded");
    }
    var value = change.getValue();
    if ((value.statusCode().value() & OVERFLOW) == OVERFLOW) {
      lost("the server's queue for " + item.target().id() + " overflowed");
    } else if (item.queueSize() == 1 && awayMillis > item.samplingMillis()) {
      lost(
          "the server keeps only one change of "
              + item.target().id()
              + ", and the gateway did not read for longer than the sampling interval");
    }
    intake
        .inbox()
        .put(
            OpcuaSource.NAME,
            arrival -> values.content(item.target(), value, arrival),
            0,
            () -> {});
  }

  /// The writer acknowledges in order, so this mark follows the notification's values.
  private void advance() {
    long position = after(next);
    next = position;
    intake
        .inbox()
        .put(Inbox.Message.of(OpcuaSource.NAME, Content.NONE, 0, () -> stored = position));
  }

  private void lost(String cause) {
    intake.tally().skip(OpcuaSource.NAME, Problem.Reason.LOST, cause);
  }
}
