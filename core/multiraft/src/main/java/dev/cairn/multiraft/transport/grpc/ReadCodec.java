package dev.cairn.multiraft.transport.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.ReadIntent;
import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.multiraft.transport.GroupResolvedTs;
import dev.cairn.multiraft.transport.PeerRef;
import java.util.ArrayList;
import java.util.List;
import kvproto.kvrpcpb.CheckLeaderRequest;
import kvproto.kvrpcpb.LeaderInfo;
import kvproto.kvrpcpb.ReadState;
import kvproto.metapb.RegionEpoch;
import kvproto.raft_cmdpb.ReadIndexRequest;
import org.jspecify.annotations.Nullable;

/// Encodes the data for replica reads and stale reads in a RaftMessage's `extra_ctx`:
///
/// | message | encoding | content |
/// |---|---|---|
/// | MsgReadIndex | `raft_cmdpb.ReadIndexRequest` | [ReadIntent] |
/// | rejecting MsgReadIndexResp | opaque bytes | [GroupMessage.ReadIndexRejected] |
/// | none, group 0 | `kvrpcpb.CheckLeaderRequest` | [GroupMessage.ResolvedTs] |
final class ReadCodec {
  private ReadCodec() {}

  static ReadIndexRequest encode(ReadIntent intent) {
    var proto = ReadIndexRequest.newBuilder().setStartTs(intent.timestamp());
    for (var range : intent.ranges()) {
      proto.addKeyRanges(
          kvproto.kvrpcpb.KeyRange.newBuilder()
              .setStartKey(UnsafeByteOperations.unsafeWrap(range.start().bytes()))
              .setEndKey(UnsafeByteOperations.unsafeWrap(range.end().bytes())));
    }
    return proto.build();
  }

  /// Returns null if the bytes are malformed.
  static @Nullable ReadIntent decodeIntent(ByteString bytes) {
    try {
      var proto = ReadIndexRequest.parseFrom(bytes);
      var ranges = new ArrayList<KeyRange>(proto.getKeyRangesCount());
      for (var protoRange : proto.getKeyRangesList()) {
        var range = decodeRange(protoRange.getStartKey(), protoRange.getEndKey());
        if (range == null) {
          return null;
        }
        ranges.add(range);
      }
      return new ReadIntent(proto.getStartTs(), ranges);
    } catch (InvalidProtocolBufferException _) {
      return null;
    }
  }

  static @Nullable KeyRange decodeRange(ByteString start, ByteString end) {
    var from = Key.of(start.toByteArray());
    var to = Key.of(end.toByteArray());
    return to.isEmpty() || from.compareTo(to) <= 0 ? new KeyRange(from, to) : null;
  }

  static CheckLeaderRequest encode(List<GroupResolvedTs> groups) {
    var proto = CheckLeaderRequest.newBuilder();
    for (var group : groups) {
      proto.addRegions(
          LeaderInfo.newBuilder()
              .setRegionId(group.group())
              .setTerm(group.term())
              .setRegionEpoch(RegionEpoch.newBuilder().setVersion(group.version()))
              .setReadState(
                  ReadState.newBuilder()
                      .setAppliedIndex(group.index())
                      .setSafeTs(group.timestamp())));
    }
    return proto.build();
  }

  static @Nullable GroupMessage decodeResolvedTs(PeerRef from, PeerRef to, ByteString bytes) {
    try {
      var groups =
          CheckLeaderRequest.parseFrom(bytes).getRegionsList().stream()
              .map(info ->
                  new GroupResolvedTs(
                      info.getRegionId(),
                      info.getRegionEpoch().getVersion(),
                      info.getReadState().getAppliedIndex(),
                      info.getReadState().getSafeTs(),
                      info.getTerm()))
              .toList();
      return new GroupMessage.ResolvedTs(from, to, groups);
    } catch (InvalidProtocolBufferException _) {
      return null;
    }
  }
}
