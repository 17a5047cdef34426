package dev.cairn.gateway.source;

import static dev.cairn.base.error.InvalidInput.requireValid;
import static org.eclipse.milo.opcua.stack.core.types.builtin.unsigned.Unsigned.uint;

import com.google.common.util.concurrent.Uninterruptibles;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.gateway.config.GatewayConfig;
import dev.cairn.gateway.mapping.Mapping;
import dev.cairn.gateway.mapping.Problem;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.eclipse.milo.opcua.sdk.client.OpcUaClient;
import org.eclipse.milo.opcua.stack.core.StatusCodes;
import org.eclipse.milo.opcua.stack.core.UaException;
import org.eclipse.milo.opcua.stack.core.UaRuntimeException;
import org.eclipse.milo.opcua.stack.core.types.builtin.ExpandedNodeId;
import org.eclipse.milo.opcua.stack.core.types.builtin.StatusCode;
import org.eclipse.milo.opcua.stack.core.types.builtin.unsigned.UByte;
import org.eclipse.milo.opcua.stack.core.types.builtin.unsigned.UInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Subscribes to the mapped variables of an OPC UA server. The subscription outlasts connections
/// and gateway processes: its session is resumed, or else a new session transfers it. A full inbox
/// delays the next publish request, so the server queues the changes.
public final class OpcuaSource implements Connection {
  public static final String NAME = "opcua";

  private static final Logger log = LoggerFactory.getLogger(OpcuaSource.class);
  private static final UInteger NOTIFICATIONS_PER_PUBLISH_MAX = uint(1_000);
  private static final double KEEP_ALIVE_MILLIS = 1_000;
  private static final double LIFETIME_MILLIS = 3_600_000;
  private static final Duration NODE_RETRY_INTERVAL = Duration.ofSeconds(10);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(8);
  private static final Duration TIME_WAIT = Duration.ofSeconds(10);
  private static final int RESUME_ATTEMPTS_MAX = 3;
  private static final int PUBLISH_TIMEOUTS_MAX = 2;

  private final GatewayConfig.Opcua config;
  private final List<Mapping.Node> nodes;
  private final Intake intake;
  private final OpcuaValues values;
  private final CountDownLatch stopped = new CountDownLatch(1);
  private volatile boolean isStopping;
  private volatile boolean isFollowing;
  private volatile boolean isRunning;

  private boolean isLoaded;
  private int resumeAttempts;
  private int timeouts;
  private @Nullable OpcuaFeed feed;

  /// The last session that had the subscription. It stays open between calls of [#run].
  private volatile @Nullable OpcuaSession session;

  /// Throws [CairnException] for an unusable setting.
  public OpcuaSource(GatewayConfig.Opcua config, List<Mapping.Node> nodes, Intake intake) {
    var _ = OpcuaClients.settings(config);
    requireValid(!nodes.isEmpty(), "opcua.url needs a mapping with a table [opcua.DEVICE]");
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
    this.config = config;
    this.nodes = nodes;
    this.intake = intake;
    this.values = new OpcuaValues(config, nodes);
  }

  @Override
  public void run(Consumer<String> report)
      throws IOException, ExecutionException, InterruptedException {
    isRunning = true;
    try {
      if (!isStopping) {
        load();
        connect(report);
      }
      stopped.countDown();
      // The gateway writes the inbox, and then interrupts.
      new CountDownLatch(1).await();
    } catch (UaException | UaRuntimeException e) {
      throw new ExecutionException(e);
    } finally {
      isFollowing = false;
      isRunning = false;
      if (isStopping) {
        stopped.countDown();
        leave();
      }
    }
  }

  /// Waits for Cairn, since a second subscription would store the same changes again, and for its
  /// time, by which intervals are measured.
  private void load() throws IOException, InterruptedException {
    if (!intake.clock().awaitKnown(TIME_WAIT)) {
      throw new IOException("waiting for the cluster's time");
    }
    if (!isLoaded) {
      var states = intake.states();
      feed =
          OpcuaState.read(states)
              .map(state -> feed(state, state.readPosition(states)))
              .orElse(null);
      isLoaded = true;
    }
  }

  private OpcuaFeed feed(OpcuaState state, long position) {
    return new OpcuaFeed(
        intake, values, new OpcuaItems(config, nodes, intake.states(), state), position);
  }

  private void connect(Consumer<String> report)
      throws IOException, UaException, ExecutionException, InterruptedException {
    var fresh = OpcuaSession.open(config);
    try {
      var serverRun = fresh.serverRun();
      var known = feed;
      if (known != null) {
        regain(known, fresh, serverRun);
      }
      if (feed == null) {
        replaceSession(fresh);
        feed = subscribe(fresh.client(), serverRun);
      }
      if (!fresh.equals(session)) {
        var _ = fresh.close();
      }
      follow(Objects.requireNonNull(feed), Objects.requireNonNull(session).client(), report);
    } catch (OpcuaFeed.EndedException e) {
      end(String.valueOf(e.getMessage()));
      throw e;
    } finally {
      // The server may have made a transfer whose response was lost.
      if (!fresh.equals(session)) {
        var _ = fresh.detach();
      }
    }
  }

  /// Makes `session` one that has the subscription, or ends the subscription.
  private void regain(OpcuaFeed known, OpcuaSession fresh, String serverRun)
      throws IOException, ExecutionException, InterruptedException {
    if (!serverRun.equals(known.items().state().serverRun())) {
      end("the server has restarted, or is another one");
      return;
    }
    var old = session;
    if (old != null && ++resumeAttempts <= RESUME_ATTEMPTS_MAX && old.resume()) {
      return;
    }
    var status =
        serverRun.isEmpty()
            ? new StatusCode(StatusCodes.Bad_NotSupported)
            : known.transfer(fresh.client());
    if (status.isGood()) {
      replaceSession(fresh);
    } else if (status.value() == StatusCodes.Bad_SubscriptionIdInvalid) {
      end("the server no longer has the subscription");
    } else {
      end("the server refuses to transfer the subscription: " + status);
    }
  }

  private void replaceSession(@Nullable OpcuaSession next) {
    var old = session;
    session = next;
    if (old != null) {
      var _ = old.close();
    }
  }

  private void end(String cause) {
    lost(cause + "; changes before the next subscription are missing");
    feed = null;
    replaceSession(null);
  }

  private void lost(String cause) {
    intake.tally().skip(NAME, Problem.Reason.LOST, cause);
  }

  private OpcuaFeed subscribe(OpcUaClient client, String serverRun)
      throws ExecutionException, InterruptedException {
    double millis = publishingMillis(Double.MAX_VALUE);
    var created =
        OpcuaSession.await(
            client.createSubscriptionAsync(
                millis,
                count(LIFETIME_MILLIS, millis),
                count(KEEP_ALIVE_MILLIS, millis),
                NOTIFICATIONS_PER_PUBLISH_MAX,
                true,
                UByte.MIN));
    var token = serverRun + " " + created.getSubscriptionId() + " " + intake.clock().now();
    return feed(
        new OpcuaState(serverRun, created.getSubscriptionId().longValue(), token, List.of()), 1);
  }

  private double publishingMillis(double queueMillis) {
    return Math.min(
        Math.min((double) config.interval().toMillis(), KEEP_ALIVE_MILLIS), queueMillis / 2);
  }

  private static UInteger count(double millis, double intervalMillis) {
    return uint((long) Math.ceil(millis / intervalMillis));
  }

  private void follow(OpcuaFeed current, OpcUaClient client, Consumer<String> report)
      throws IOException, ExecutionException, InterruptedException {
    isFollowing = true;
    var items = current.items();
    var nextUpdate = Instant.MIN;
    double queueMillis = 0;
    // An update may delete queues, so they are read first.
    boolean isCaughtUp = items.state().items().isEmpty();
    while (true) {
      boolean isLast = isStopping;
      if (isCaughtUp && !isLast && intake.clock().now().isAfter(nextUpdate)) {
        items.update(client);
        if (queueMillis != items.queueMillis()) {
          queueMillis = items.queueMillis();
          adjust(current, client, queueMillis);
        }
        report.accept(items.problem());
        nextUpdate =
            items.problem().isEmpty()
                ? Instant.MAX
                : intake.clock().now().plus(NODE_RETRY_INTERVAL);
      }
      isCaughtUp = publish(current, client);
      resumeAttempts = 0;
      if (isLast && isCaughtUp) {
        return;
      }
    }
  }

  /// Some servers accept a transfer, and then never publish.
  private boolean publish(OpcuaFeed current, OpcUaClient client)
      throws IOException, ExecutionException, InterruptedException {
    try {
      boolean isCaughtUp = current.publish(client);
      timeouts = 0;
      return isCaughtUp;
    } catch (ExecutionException e) {
      // The server has answered other requests between these.
      if (e.getCause() instanceof UaException cause
          && cause.getStatusCode().value() == StatusCodes.Bad_Timeout
          && ++timeouts >= PUBLISH_TIMEOUTS_MAX) {
        timeouts = 0;
        end("the server answers, but the subscription stays silent");
      }
      throw e;
    }
  }

  /// Publishes often enough for the queues that the server has granted.
  private void adjust(OpcuaFeed current, OpcUaClient client, double queueMillis)
      throws ExecutionException, InterruptedException {
    double millis = publishingMillis(queueMillis);
    try {
      var granted =
          OpcuaSession.await(
              client.modifySubscriptionAsync(
                  current.id(),
                  millis,
                  count(LIFETIME_MILLIS, millis),
                  count(KEEP_ALIVE_MILLIS, millis),
                  NOTIFICATIONS_PER_PUBLISH_MAX,
                  UByte.MIN));
      double interval = granted.getRevisedPublishingInterval();
      double lifetime = interval * granted.getRevisedLifetimeCount().doubleValue();
      if (interval > queueMillis || lifetime < LIFETIME_MILLIS * 0.9) {
        log.atWarn()
            .addKeyValue("publishing_ms", interval)
            .addKeyValue("lifetime_ms", lifetime)
            .log(
                "the OPC UA server grants slower publishing or a shorter lifetime than requested; raise its limits to avoid missing changes");
      }
    } catch (ExecutionException e) {
      log.atWarn()
          .addKeyValue("status", OpcuaSession.refusal(e))
          .log(
              "the OPC UA server refuses to change the publishing interval; short queues may overflow");
    }
  }

  /// Reads what the server has queued, since it may refuse a transfer to the next process.
  @Override
  public void stopIntake() {
    isStopping = true;
    // Between two calls of run, nothing else would close the session.
    if (!isRunning) {
      leave();
    }
    if (isFollowing && !Uninterruptibles.awaitUninterruptibly(stopped, STOP_TIMEOUT)) {
      log.atWarn()
          .log(
              "stopping before the OPC UA server's queues are read; the next start continues the subscription or counts a loss");
    }
  }

  private synchronized void leave() {
    var last = session;
    var current = feed;
    session = null;
    if (last == null || current == null) {
      return;
    }
    // OPC 10000-4 forbids a transfer between anonymous sessions without security.
    boolean mayTransfer = !config.username().isEmpty() || config.tls().toConfig().isOn();
    var closing = mayTransfer ? last.detach() : last.close();
    if (!current.hasUnstored()) {
      current.record();
    } else if (!mayTransfer) {
      lost("the gateway stops with values that are not written");
    }
    closing.handle((_, _) -> true).completeOnTimeout(false, 1, TimeUnit.SECONDS).join();
  }
}
