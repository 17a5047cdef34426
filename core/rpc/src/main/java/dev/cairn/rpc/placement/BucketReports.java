package dev.cairn.rpc.placement;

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
  private final PdLeaderDiscovery finder;
  private final Map<Long, ReportBucketsRequest> pending = new LinkedHashMap<>();
  private @Nullable PdStream<ReportBucketsRequest, ReportBucketsResponse> stream;

  BucketReports(Loop loop, PdLeaderDiscovery finder) {
    this.loop = loop;
    this.finder = finder;
  }

  void attach(PdStream<ReportBucketsRequest, ReportBucketsResponse> newStream) {
    stream = newStream;
    newStream.open();
  }

  /// Reports a Region's buckets; the header is filled in here. Never blocks.
  public void report(ReportBucketsRequest report) {
    loop.execute(() -> {
      pending.put(report.getBuckets().getRegionId(), report);
      drain();
    });
  }

  private void drain() {
    Iterator<ReportBucketsRequest> next = pending.values().iterator();
    while (stream != null && stream.isReady() && next.hasNext()) {
      var header = RequestHeader.newBuilder().setClusterId(finder.clusterId());
      stream.send(next.next().toBuilder().setHeader(header).build());
      next.remove();
    }
  }

  final class StreamListener implements PdStream.Listener<ReportBucketsResponse> {
    @Override
    public void onOpen() {
      drain();
    }

    @Override
    public void onMessage(ReportBucketsResponse message) {
      // PD responds only before it is bootstrapped; leaders will report again.
    }

    @Override
    public void onReady() {
      drain();
    }

    @Override
    public void onDisconnect(String why) {
      // The Region heartbeat stream already logs disconnects.
    }
  }
}
