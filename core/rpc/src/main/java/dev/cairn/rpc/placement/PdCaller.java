package dev.cairn.rpc.placement;

import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Loop;
import dev.cairn.base.env.RandomSource;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.rpc.channel.Backoff;
import dev.cairn.rpc.channel.ChannelPool;
import dev.cairn.rpc.channel.Deadline;
import dev.cairn.rpc.channel.StatusText;
import io.grpc.Metadata;
import io.grpc.Status;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import kvproto.pdpb.ErrorType;
import kvproto.pdpb.RequestHeader;
import kvproto.pdpb.ResponseHeader;
import org.jspecify.annotations.Nullable;

/// Retries a unary call until the PD leader responds or the call times out.
///
/// It retries when no leader is reachable, an attempt times out, the member is not the leader or
/// was replaced while the attempt waited, or PD is rate limiting; every PD call is safe to repeat.
/// Any other failure ends the call, unless its [PdRetries] list it.
final class PdCaller {
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(200);
  private static final String RATE_LIMITED = "rate limit exceeded";

  /// How gRPC reports that a follower failed to forward a call to the leader.
  private static final String FORWARDING_FAILED = "http status code 500";

  private static final List<String> NOT_LEADER =
      List.of("not leader", "no leader", "not served", "not primary", "server not started");

  private final Loop loop;
  private final Clock clock;
  private final RandomSource random;
  private final ChannelPool channels;
  private final PdClientConfig config;
  private final PdLeaderDiscovery discovery;
  private final Set<PendingCall<?, ?>> inFlight = new LinkedHashSet<>();
  private volatile PdCallListener listener = (method, nanos) -> {};
  private volatile boolean closed;
  private boolean isCheckScheduled;

  PdCaller(
      Loop loop,
      Clock clock,
      RandomSource random,
      ChannelPool channels,
      PdClientConfig config,
      PdLeaderDiscovery discovery) {
    this.loop = loop;
    this.clock = clock;
    this.random = random;
    this.channels = channels;
    this.config = config;
    this.discovery = discovery;
  }

  <Q, R> CompletableFuture<R> call(PdCall<Q, R> call) {
    return call(call, new PdRetries(config.callTimeout(), config.attemptTimeout(), Set.of()));
  }

  <Q, R> CompletableFuture<R> call(PdCall<Q, R> call, PdRetries retries) {
    var pending = new PendingCall<>(call, retries);
    loop.execute(pending::start);
    if (closed) {
      // The loop may have dropped the task. Completing the future twice is harmless.
      pending.future.completeExceptionally(closedError());
    }
    return pending.future;
  }

  void setListener(PdCallListener listener) {
    this.listener = listener;
  }

  /// Fails the calls in progress and all later ones. Close the loop afterwards.
  void close() {
    closed = true;
    loop.execute(() -> {
      for (PendingCall<?, ?> pending : List.copyOf(inFlight)) {
        pending.fail(closedError());
      }
    });
  }

  /// Runs periodically while calls are in progress, and retries those that wait for a former
  /// leader.
  private void scheduleLeaderCheck() {
    if (isCheckScheduled || inFlight.isEmpty()) {
      return;
    }
    isCheckScheduled = true;
    loop.schedule(
        CHECK_INTERVAL,
        () -> {
          isCheckScheduled = false;
          overdueAttempts()
              .map(SentAttempt::address)
              .distinct()
              .forEach(silent -> discovery.checkReplaced(silent, () -> retryOverdueCalls(silent)));
          scheduleLeaderCheck();
        });
  }

  private Stream<SentAttempt> overdueAttempts() {
    return inFlight.stream()
        .flatMap(call -> Stream.ofNullable(call.sent))
        .filter(sent -> sent.overdue().expired());
  }

  private void retryOverdueCalls(String formerLeader) {
    overdueAttempts()
        .filter(sent -> sent.address().equals(formerLeader))
        .toList()
        .forEach(sent -> sent.retry().run());
  }

  /// An attempt that waits for its response.
  private record SentAttempt(String address, Deadline overdue, Runnable retry) {}

  static CairnException closedError() {
    return new CairnException(ErrorCode.REQUEST_FAILED, "the PD client is closed");
  }

  /// Whether a call that ended with this status may be retried.
  static boolean isTransient(Status status) {
    return switch (status.getCode()) {
      case UNAVAILABLE, DEADLINE_EXCEEDED -> true;
      default -> {
        String text = status.getDescription();
        String lower = text == null ? "" : text.toLowerCase(Locale.ROOT);
        yield lower.contains(FORWARDING_FAILED) || NOT_LEADER.stream().anyMatch(lower::contains);
      }
    };
  }

  /// Whether PD is rate limiting. gRPC uses the same code for an oversized message, which must not
  /// be retried.
  private static boolean isRateLimited(Status status) {
    return status.getCode() == Status.Code.RESOURCE_EXHAUSTED
        && String.valueOf(status.getDescription()).contains(RATE_LIMITED);
  }

  /// Converts a non-retryable status to an exception.
  static CairnException failure(String name, Status status, Metadata trailers) {
    String text = StatusText.of(status);
    boolean isClusterMismatch = text.contains("mismatch cluster id");
    return new CairnException(
        isClusterMismatch ? ErrorCode.CLUSTER_MISMATCH : ErrorCode.REQUEST_FAILED,
        "PD refused " + name + ": " + text,
        status.asRuntimeException(trailers));
  }

  private final class PendingCall<Q, R> {
    private final PdCall<Q, R> call;
    private final CompletableFuture<R> future = new CompletableFuture<>();
    private final PdRetries retries;
    private final Deadline deadline;
    private final long startNanos = clock.monotonicNanos();
    private final Backoff backoff =
        Backoff.gradual(config.backoffFirst(), config.backoffMax(), random);
    private String lastFailure = "no response yet";
    private @Nullable SentAttempt sent;

    PendingCall(PdCall<Q, R> call, PdRetries retries) {
      this.call = call;
      this.retries = retries;
      this.deadline = Deadline.in(retries.timeout(), clock);
    }

    void start() {
      inFlight.add(this);
      scheduleLeaderCheck();
      attempt();
    }

    void fail(CairnException error) {
      inFlight.remove(this);
      future.completeExceptionally(error);
    }

    private void attempt() {
      if (future.isDone()) {
        return;
      }
      if (deadline.expired()) {
        fail(
            new CairnException(
                ErrorCode.PD_UNREACHABLE,
                "PD at "
                    + String.join(", ", config.endpoints())
                    + " did not answer "
                    + call.name()
                    + " within "
                    + retries.timeout().toMillis()
                    + " ms: "
                    + lastFailure));
        return;
      }
      discovery.find(this::onLeaderResult);
    }

    private void onLeaderResult(PdLeaderDiscovery.Result result) {
      if (result instanceof PdLeaderDiscovery.Result.Leader leader) {
        send(leader.address());
      } else if (result instanceof PdLeaderDiscovery.Result.WrongCluster wrong) {
        fail(wrong.error());
      } else if (discovery.deniesAccess() && discovery.clusterId() == 0) {
        // A caller that has reached PD before rides out a change of roles or certificates.
        var reason = ((PdLeaderDiscovery.Result.NoLeader) result).reason();
        discovery.recordFailure(reason);
        fail(new CairnException(ErrorCode.PD_UNREACHABLE, "PD denied access: " + reason));
      } else {
        scheduleRetry(((PdLeaderDiscovery.Result.NoLeader) result).reason());
      }
    }

    private void send(String address) {
      var header = RequestHeader.newBuilder().setClusterId(discovery.clusterId()).build();
      var attempt =
          new SentAttempt(
              address,
              Deadline.in(PdLeaderDiscovery.FAILOVER_MIN, clock),
              () -> scheduleRetry(address + ": another PD member is the leader"));
      sent = attempt;
      UnaryAttempt.start(
          channels.channel(address),
          call.method(),
          call.request().apply(header),
          deadline.remainingAtMost(retries.attemptTimeout()),
          (status, trailers, response) ->
              loop.execute(() -> {
                if (attempt.equals(sent)) {
                  onResponse(address, status, trailers, response);
                }
              }));
    }

    private void onResponse(
        String address, Status status, Metadata trailers, @Nullable R response) {
      if (status.isOk() && response != null) {
        complete(response);
      } else if (isRateLimited(status)) {
        scheduleRetry(address + ": " + StatusText.of(status));
      } else if (isTransient(status) || retries.extraCodes().contains(status.getCode())) {
        discovery.invalidateLeader(address);
        scheduleRetry(address + ": " + StatusText.of(status));
      } else {
        fail(failure(call.name(), status, trailers));
      }
    }

    private void complete(R response) {
      listener.onResponse(call.name(), clock.monotonicNanos() - startNanos);
      ResponseHeader header = call.header().apply(response);
      if (header.hasError() && header.getError().getType() != ErrorType.OK) {
        fail(new PdRefusedException(call.name(), header.getError()));
      } else {
        inFlight.remove(this);
        future.complete(response);
      }
    }

    private void scheduleRetry(String reason) {
      sent = null;
      lastFailure = reason;
      discovery.recordFailure(reason);
      var wait = deadline.remainingAtMost(backoff.next());
      loop.schedule(wait, this::attempt);
    }
  }
}
