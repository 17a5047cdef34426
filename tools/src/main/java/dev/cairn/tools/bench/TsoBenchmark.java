package dev.cairn.tools.bench;

import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.net.placement.PdClient;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import kvproto.pdpb.RequestHeader;
import kvproto.pdpb.TsoRequest;

/// Measures how many timestamps PD allocates a second, over several pipelined streams.
public final class TsoBenchmark {
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  /// The most timestamps that PD allocates per request.
  private static final int COUNT_MAX = 1 << 18;

  private final List<String> pd;
  private final Shape shape;
  private final Consumer<String> progress;

  /// How callers map to streams and in-flight requests; each request asks for `count` timestamps.
  public record Shape(int streams, int requests, int count) {
    /// Throws [IllegalArgumentException] for invalid arguments.
    public static Shape of(int callers, int streams, int requests) {
      if (callers < 1 || streams < 1 || requests < 1) {
        throw new IllegalArgumentException(
            "--callers, --streams and --requests must be at least 1");
      }
      int some = Math.min(streams, callers);
      int each = Math.min(requests, callers / some);
      int count = callers / (some * each);
      if (count > COUNT_MAX) {
        throw new IllegalArgumentException(
            "each request would ask for %d timestamps, but PD allocates at most %d; reduce --callers"
                .formatted(count, COUNT_MAX));
      }
      return new Shape(some, each, count);
    }
  }

  /// Creates a benchmark of the PD members at the addresses `pd`.
  public TsoBenchmark(List<String> pd, Shape shape, Consumer<String> progress) {
    this.pd = List.copyOf(pd);
    this.shape = shape;
    this.progress = progress;
  }

  /// Warms up, measures, and returns the statistics of the requests.
  public Figures run(Duration warmUp, Duration measured) throws InterruptedException {
    var tally = new Tally();
    var left = new CountDownLatch(shape.streams);
    double seconds;
    try (var cluster = ClusterConnection.connect(pd, PATIENCE, 1)) {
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
                  TimestampLoad.open(
                      cluster.channels().channel(leader, 1 + lane),
                      request,
                      shape.requests,
                      tally,
                      left))
              .toList();
      watch("warm-up", warmUp, tally, shape.count);
      tally.reset();
      seconds = watch("", measured, tally, shape.count);
      loads.forEach(TimestampLoad::stop);
      left.await(PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
    }
    return new Figures("request", tally, seconds);
  }

  private double watch(String phase, Duration time, Tally tally, int count)
      throws InterruptedException {
    return EachSecond.pass(
        time,
        (since, passed) -> {
          var answers = tally.takeInterval();

          progress.accept(
              String.format(
                  Locale.ROOT,
                  "%3.0f s %-8s %,12.0f timestamps/s  %8.0f requests/s p99 %6d µs  errors %d",
                  since,
                  phase,
                  answers.getTotalCount() * count / passed,
                  answers.getTotalCount() / passed,
                  answers.getValueAtPercentile(99),
                  tally.failureCount()));
        });
  }
}
