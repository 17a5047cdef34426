package dev.cairn.backup.cluster;

import com.google.protobuf.ByteString;
import dev.cairn.backup.cluster.RestoreRetries.TransientException;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.Printable;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.client.internal.RegionRoute;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.RawFormat;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import kvproto.cairnpb.RestoreChecksumRequest;
import kvproto.cairnpb.RestoreChecksumResponse;
import kvproto.cairnpb.RestoreDescribeRequest;
import kvproto.cairnpb.RestoreDescribeResponse;
import kvproto.cairnpb.RestoreGrpc;
import kvproto.cairnpb.RestoreWriteRequest;
import kvproto.errorpb.Error;
import org.jspecify.annotations.Nullable;

/// The stores that a restore writes to. Blocking and thread-safe.
record RestoreTarget(ClusterConnection cluster, RestoreRetries retries) {
  /// The column families that hold data.
  static final List<ColumnFamily> FAMILIES =
      List.of(ColumnFamily.DEFAULT, ColumnFamily.LOCK, ColumnFamily.WRITE);

  /// Asks the leader of the first Region; the other stores check each write themselves.
  RestoreDescribeResponse describe() {
    var request = RestoreDescribeRequest.getDefaultInstance();
    return atLeader(
        "asking a store for its raw format",
        Key.EMPTY,
        route -> send(route, RestoreGrpc.getDescribeMethod(), request));
  }

  /// Writes pairs, which are in key order, with one request for each Region.
  void write(List<RestorePair> pairs, RawFormat format, long commitTs) {
    for (int written = 0; written < pairs.size(); ) {
      var rest = pairs.subList(written, pairs.size());
      var first = rest.getFirst().key();
      written +=
          atLeader(
              "writing restored keys",
              first,
              route -> {
                var end = Key.of(route.region().getEndKey().toByteArray());
                var range = new KeyRange(first, end);
                var inRegion = rest.stream().takeWhile(pair -> range.contains(pair.key())).toList();
                return write(route, inRegion, format, commitTs);
              });
    }
  }

  /// Returns how many of the pairs were written.
  private int write(RegionRoute route, List<RestorePair> pairs, RawFormat format, long commitTs) {
    var request =
        RestoreWriteRequest.newBuilder()
            .setContext(route.context())
            .setRawFormat(format.name())
            .setCommitTs(commitTs);
    pairs.forEach(pair -> request.addRecords(pair.toProto()));
    var response = send(route, RestoreGrpc.getWriteMethod(), request.build());
    if (response.getRegionError().hasRaftEntryTooLarge()) {
      if (pairs.size() == 1) {
        throw new CairnException(
            ErrorCode.REQUEST_FAILED,
            "a pair of %d bytes exceeds the raftstore.raft-entry-max-size of %s"
                .formatted(pairs.getFirst().size(), route.address()));
      }
      return write(route, pairs.subList(0, pairs.size() / 2), format, commitTs);
    }
    check(route, response.hasRegionError() ? response.getRegionError() : null, response.getError());
    return pairs.size();
  }

  /// Throws if any column family has a pair in `range` that is live at `nowSeconds`.
  void requireEmpty(KeyRange range, long nowSeconds, String advice) {
    for (var family : FAMILIES) {
      scan(
          request(family, range, nowSeconds).setFirstOnly(true),
          page -> {
            if (page.getPairs() > 0) {
              throw new CairnException(
                  ErrorCode.REQUEST_FAILED,
                  "the target is not empty: column family %s has the stored key \"%s\"; %s"
                      .formatted(
                          family.familyName(),
                          Printable.of(page.getFirstKey().toByteArray()),
                          advice));
            }
          });
    }
  }

  /// The checksum of the pairs in `range` that are live at `liveAt`.
  PairChecksum checksum(KeyRange range, long liveAt, Progress progress) {
    var sum = new PairChecksum();
    for (var family : FAMILIES) {
      scan(
          request(family, range, liveAt),
          page -> {
            sum.add(page.getChecksum(), page.getPairs(), page.getTotalBytes());
            progress.advance(page.getTotalBytes(), page.getTotalBytes());
          });
    }
    return sum;
  }

  private static RestoreChecksumRequest.Builder request(
      ColumnFamily family, KeyRange range, long liveAt) {
    return RestoreChecksumRequest.newBuilder()
        .setCf(family.familyName())
        .setStartKey(ByteString.copyFrom(range.start().bytes()))
        .setEndKey(ByteString.copyFrom(range.end().bytes()))
        .setLiveAt(liveAt);
  }

  private void scan(
      RestoreChecksumRequest.Builder request, Consumer<RestoreChecksumResponse> pages) {
    do {
      var page =
          atLeader(
              "reading the target",
              Key.of(request.getStartKey().toByteArray()),
              route -> readPage(route, request.setContext(route.context()).build()));
      pages.accept(page);
      request.setStartKey(page.getNextKey());
    } while (!request.getStartKey().isEmpty());
  }

  private RestoreChecksumResponse readPage(RegionRoute route, RestoreChecksumRequest request) {
    var page = send(route, RestoreGrpc.getChecksumMethod(), request);
    check(route, page.hasRegionError() ? page.getRegionError() : null, page.getError());
    return page;
  }

  private <T> T atLeader(String what, Key key, Function<RegionRoute, T> attempt) {
    var wire = ByteString.copyFrom(key.bytes());
    return retries.run(
        what, () -> attempt.apply(RestoreRetries.fromPd(cluster.regions().locate(wire))));
  }

  private <Q, R> R send(RegionRoute route, MethodDescriptor<Q, R> method, Q request) {
    try {
      return RestoreRetries.send(cluster, route.address(), method, request);
    } catch (TransientException lost) {
      cluster.regions().invalidate(route, null);
      cluster.channels().retryNow(route.address());
      throw lost;
    }
  }

  private void check(RegionRoute route, @Nullable Error regionError, String error) {
    if (regionError != null) {
      if (!regionError.hasServerIsBusy()) {
        var notLeader = regionError.getNotLeader();
        cluster.regions().invalidate(route, notLeader.hasLeader() ? notLeader.getLeader() : null);
      }
      throw new TransientException(route.address() + ": " + regionError.getMessage(), null);
    }
    if (!error.isEmpty()) {
      throw new CairnException(ErrorCode.REQUEST_FAILED, route.address() + ": " + error);
    }
  }
}
