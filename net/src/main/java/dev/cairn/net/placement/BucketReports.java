package dev.cairn.net.placement;

import dev.cairn.base.env.Loop;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import kvproto.pdpb.ReportBucketsRequest;
import kvproto.pdpb.ReportBucketsResponse;
import kvproto.pdpb.RequestHeader;
import org.jspecify.annotations.Nullable;

/// The stream on which leaders report their Regions' buckets to PD, which does not respond.
///
/// While the stream is disconnected or full, only the newest report per Region is kept.
/// Thread-safe.
public final class BucketReports {
  private final Loop loop;
  private final LeaderFinder finder;
  private final Map<Long, ReportBucketsRequest> waiting = new LinkedHashMap<>();
  private @Nullable PdStream<ReportBucketsRequest, ReportBucketsResponse> stream;

  BucketReports(Loop loop, LeaderFinder finder) {
    this.loop = loop;
    this.finder = finder;
  }

  void over(PdStream<ReportBucketsRequest, ReportBucketsResponse> opened) {
    stream = opened;
    opened.open();
  }

  /// Reports a Region's buckets; the header is filled in here. Never blocks.
  public void report(ReportBucketsRequest report) {
    loop.execute(() -> {
      waiting.put(report.getBuckets().getRegionId(), report);
      drain();
    });
  }

  private void drain() {
    Iterator<ReportBucketsRequest> next = waiting.values().iterator();
    while (stream != null && stream.isReady() && next.hasNext()) {
      var header = RequestHeader.newBuilder().setClusterId(finder.clusterId());
      stream.send(next.next().toBuilder().setHeader(header).build());
      next.remove();
    }
  }

  final class Events implements PdStream.Listener<ReportBucketsResponse> {
    @Override
    public void opened() {
      drain();
    }

    @Override
    public void received(ReportBucketsResponse message) {
      // PD responds only before it is bootstrapped; leaders will report again.
    }

    @Override
    public void ready() {
      drain();
    }

    @Override
    public void lost(String why) {
      // The Region heartbeat stream already logs disconnects.
    }
  }
}
