package dev.cairn.tools.bench;

import dev.cairn.base.tso.Timestamps;
import dev.cairn.rpc.placement.PdClient;
import java.net.URI;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import kvproto.pdpb.RequestHeader;
import kvproto.pdpb.TsoRequest;

/// Measures how many timestamps PD allocates a second, over several pipelined streams.
public final class TsoBenchmark {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /// The most timestamps that PD allocates per request.
  private static final int COUNT_MAX = Timestamps.LOGICAL_LIMIT;

  private final ClusterAddress pd;
  private final RequestLayout shape;
  private final Consumer<String> progress;

  /// How callers map to streams and in-flight requests; each request asks for `count` timestamps.
  public record RequestLayout(int streams, int requests, int count) {
    /// Throws [IllegalArgumentException] for invalid arguments.
    public static RequestLayout of(int callers, int streams, int requests) {
      if (callers < 1 || streams < 1 || requests < 1) {
        throw new IllegalArgumentException(
            "--callers, --streams and --requests must be at least 1");
      }
      int streamCount = Math.min(streams, callers);
      int requestsPerStream = Math.min(requests, callers / streamCount);
      int count = callers / (streamCount * requestsPerStream);
      if (count > COUNT_MAX) {
        throw new IllegalArgumentException(
            "each request would ask for %d timestamps, but PD allocates at most %d; reduce --callers"
                .formatted(count, COUNT_MAX));
      }
      return new RequestLayout(streamCount, requestsPerStream, count);
    }
  }

  /// Creates a benchmark of the PD members of `pd`.
  public TsoBenchmark(ClusterAddress pd, RequestLayout shape, Consumer<String> progress) {
    this.pd = pd;
    this.shape = shape;
    this.progress = progress;
  }

  /// Warms up, measures, and returns the statistics of the requests.
  public OperationStats run(Duration warmUp, Duration measured) throws InterruptedException {
    var recorder = new LatencyRecorder();
    var running = new CountDownLatch(shape.streams);
    double seconds;
    try (var cluster = pd.connect()) {
      var members = PdClient.await(cluster.pd().members());
      var leader = URI.create(members.getLeader().getClientUrls(0)).getAuthority();
      long id = members.getHeader().getClusterId();
      var request =
          TsoRequest.newBuilder()
              .setHeader(RequestHeader.newBuilder().setClusterId(id))
              .setCount(shape.count)
              .build();
      var loads =
          IntStream.range(0, shape.streams)
              .mapToObj(lane ->
                  TsoStreamLoad.open(
                      cluster.channels().channel(leader, 1 + lane),
                      request,
                      shape.requests,
                      recorder,
                      running))
              .toList();
      runPhase("warm-up", warmUp, recorder, shape.count);
      recorder.reset();
      seconds = runPhase("", measured, recorder, shape.count);
      loads.forEach(TsoStreamLoad::stop);
      running.await(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }
    return new OperationStats("request", recorder, seconds);
  }

  private double runPhase(String phase, Duration time, LatencyRecorder recorder, int count)
      throws InterruptedException {
    return ProgressTicker.runFor(
        time,
        (since, passed) -> {
          var latencies = recorder.takeInterval();

          progress.accept(
              String.format(
                  Locale.ROOT,
                  "%3.0f s %-8s %,12.0f timestamps/s  %8.0f requests/s p99 %6d µs  errors %d",
                  since,
                  phase,
                  latencies.getTotalCount() * count / passed,
                  latencies.getTotalCount() / passed,
                  latencies.getValueAtPercentile(99),
                  recorder.failureCount()));
        });
  }
}
