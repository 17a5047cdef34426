package dev.cairn.server.trace;

import dev.cairn.base.env.Clock;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import kvproto.cairnpb.SlowRequest;
import kvproto.cairnpb.StoreActivity;

/// Counts slow requests and keeps the latest. Thread-safe.
public final class SlowRequests implements CompletedRequest.Listener {
  private static final int KEPT_MAX = 20;

  private final SlowLog slowLog;
  private final Clock clock;
  private final Deque<SlowRequest> latest = new ArrayDeque<>();
  private long total;

  /// `slowLog` decides which requests are slow.
  public SlowRequests(SlowLog slowLog, Clock clock) {
    this.slowLog = slowLog;
    this.clock = clock;
  }

  @Override
  public void onCompleted(CompletedRequest request) {
    if (slowLog.isSlow(request)) {
      var slow =
          SlowRequest.newBuilder()
              .setUnixMs(clock.wallMillis())
              .setType(request.type())
              .setClient(request.client())
              .setRegionId(request.context().getRegionId())
              .setNanos(request.duration().toNanos());
      request.stages().until(request.completedNanos()).stream()
          .max(Comparator.comparingLong(stage -> stage.to() - stage.from()))
          .ifPresent(stage ->
              slow.setLongestStage(stage.name()).setLongestStageNanos(stage.to() - stage.from()));
      keep(slow.build());
    }
  }

  private synchronized void keep(SlowRequest request) {
    total++;
    latest.addFirst(request);
    if (latest.size() > KEPT_MAX) {
      latest.removeLast();
    }
  }

  /// Adds the total and the latest requests to a report.
  public synchronized void addTo(StoreActivity.Builder report) {
    report.setSlow(total).addAllSlowRequests(latest);
  }
}
