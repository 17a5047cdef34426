package dev.cairn.it.monitoring;

import com.google.protobuf.ByteString;
import dev.cairn.it.cluster.RealCluster;
import kvproto.coprocessor.KeyRange;
import kvproto.coprocessor.Request;
import kvproto.kvrpcpb.RawGetRequest;
import kvproto.kvrpcpb.RawPutRequest;

/// Sends the requests without which some metrics have no series.
final class MonitoredTraffic {
  private static final ByteString KEY = ByteString.copyFromUtf8("metrics");
  private static final long DAG = 103;

  /// The stages of one request in 16 are timed.
  private static final int ROUNDS = 16;

  private MonitoredTraffic() {}

  /// Writes and reads a key, and sends a query that fails for lack of a plan.
  static void send(RealCluster cluster) {
    var leader = cluster.replica(cluster.awaitLeader(KEY), KEY);
    var context = leader.leaderContext();
    for (int i = 0; i < ROUNDS; i++) {
      var _ =
          leader
              .stub()
              .rawPut(
                  RawPutRequest.newBuilder().setContext(context).setKey(KEY).setValue(KEY).build());
      var _ =
          leader.stub().rawGet(RawGetRequest.newBuilder().setContext(context).setKey(KEY).build());
    }
    var range =
        KeyRange.newBuilder()
            .setStart(ByteString.copyFromUtf8("t"))
            .setEnd(ByteString.copyFromUtf8("u"));
    var _ =
        leader
            .stub()
            .coprocessor(
                Request.newBuilder()
                    .setContext(context)
                    .setTp(DAG)
                    .setStartTs(1)
                    .addRanges(range)
                    .build());
  }
}
