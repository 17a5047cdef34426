package dev.cairn.rpc.placement;

import dev.cairn.base.env.Loop;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import kvproto.pdpb.RegionHeartbeatRequest;
import kvproto.pdpb.RegionHeartbeatResponse;
import kvproto.pdpb.RequestHeader;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The stream on which leaders send Region heartbeats and PD responds with operator steps.
///
/// While the stream is disconnected or full, only the newest heartbeat per Region is kept.
/// Thread-safe.
public final class RegionHeartbeats {
  private static final Logger log = LoggerFactory.getLogger(RegionHeartbeats.class);

  /// Called on the client's loop; must not block.
  public interface Listener {
    /// PD sent an operator step for a Region's leader.
    void onOperatorStep(RegionHeartbeatResponse response);

    /// The stream was opened or reopened. PD may have a new leader that knows only what is reported
    /// from now on.
    void opened();
  }

  private final Loop loop;
  private final PdLeaderDiscovery discovery;
  private final Listener listener;
  private final Map<Long, RegionHeartbeatRequest> pending = new LinkedHashMap<>();
  private @Nullable PdStream<RegionHeartbeatRequest, RegionHeartbeatResponse> stream;
  private boolean disconnected;

  RegionHeartbeats(Loop loop, PdLeaderDiscovery discovery, Listener listener) {
    this.loop = loop;
    this.discovery = discovery;
    this.listener = listener;
  }

  void attach(PdStream<RegionHeartbeatRequest, RegionHeartbeatResponse> newStream) {
    stream = newStream;
    newStream.open();
  }

  /// Reports a Region; the header is filled in here. Never blocks.
  public void report(RegionHeartbeatRequest report) {
    loop.execute(() -> {
      pending.put(report.getRegion().getId(), report);
      drain();
    });
  }

  private void drain() {
    Iterator<RegionHeartbeatRequest> next = pending.values().iterator();
    while (stream != null && stream.isReady() && next.hasNext()) {
      var header = RequestHeader.newBuilder().setClusterId(discovery.clusterId());
      stream.send(next.next().toBuilder().setHeader(header).build());
      next.remove();
    }
  }

  final class StreamListener implements PdStream.Listener<RegionHeartbeatResponse> {
    @Override
    public void onOpen() {
      listener.opened();
      drain();
    }

    @Override
    public void onMessage(RegionHeartbeatResponse message) {
      if (disconnected) {
        disconnected = false;
        log.atInfo().log("region heartbeat stream to PD restored");
      }
      if (message.getRegionId() != 0) {
        listener.onOperatorStep(message);
      }
    }

    @Override
    public void onReady() {
      drain();
    }

    @Override
    public void onDisconnect(String reason) {
      if (!disconnected) {
        disconnected = true;
        log.atWarn()
            .addKeyValue("reason", reason)
            .log("region heartbeat stream to PD lost; buffering heartbeats and reconnecting");
      }
    }
  }
}
