package dev.cairn.multiraft.transport.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.DiskUsage;
import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.multiraft.transport.MessageEpoch;
import dev.cairn.multiraft.transport.PeerRef;
import dev.cairn.multiraft.transport.ReceivedSnapshot;
import dev.cairn.multiraft.transport.StoreStatus;
import dev.cairn.multiraft.transport.StoreStatus.PdConnection;
import dev.cairn.multiraft.transport.StoreStatus.Phase;
import dev.cairn.raft.Message;
import dev.cairn.raft.log.Entry;
import dev.cairn.raft.log.EntryKind;
import dev.cairn.raft.log.SnapshotMeta;
import dev.cairn.raft.membership.ConfState;
import dev.cairn.raft.quorum.PeerSet;
import dev.cairn.rpc.channel.WireBytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import kvproto.eraftpb.EntryType;
import kvproto.eraftpb.MessageType;
import kvproto.eraftpb.Snapshot;
import kvproto.eraftpb.SnapshotMetadata;
import kvproto.metapb.Peer;
import kvproto.metapb.PeerRole;
import kvproto.metapb.Region;
import kvproto.metapb.RegionEpoch;
import kvproto.raft_serverpb.CairnPdConnection;
import kvproto.raft_serverpb.CairnStorePhase;
import kvproto.raft_serverpb.ExtraMessage;
import kvproto.raft_serverpb.ExtraMessageType;
import kvproto.raft_serverpb.RaftMessage;
import org.jspecify.annotations.Nullable;

/// Converts between [GroupMessage] and `raft_serverpb.RaftMessage`. The comments in [Message] give
/// the eraftpb field mapping. A number with no eraftpb field goes in `context` as 8 big-endian
/// bytes. Read-related data goes in `extra_ctx`; see [ReadCodec].
final class MessageCodec {
  private static final byte[] TRANSFER_CAMPAIGN = {1};
  private static final int DEBT_PERCENT_MAX = 100;

  private MessageCodec() {}

  static RaftMessage encode(GroupMessage message) {
    var proto =
        RaftMessage.newBuilder()
            .setRegionId(message.group())
            .setFromPeer(peer(message.from()))
            .setToPeer(peer(message.to()))
            .setRegionEpoch(
                RegionEpoch.newBuilder()
                    .setConfVer(message.epoch().confVer())
                    .setVersion(message.epoch().version()))
            .setDiskUsage(toProto(message.epoch().disk()));
    return switch (message) {
      case GroupMessage.OfRaft raft -> {
        if (raft.keys() != null) {
          proto
              .setStartKey(UnsafeByteOperations.unsafeWrap(raft.keys().start().bytes()))
              .setEndKey(UnsafeByteOperations.unsafeWrap(raft.keys().end().bytes()));
        }
        if (raft.intent() != null) {
          proto.setExtraCtx(ReadCodec.encode(raft.intent()).toByteString());
        }
        if (raft.leaseMillis() > 0) {
          proto.setCairnLeaseMs(raft.leaseMillis());
        }
        yield proto.setMessage(encode(raft.message())).build();
      }
      case GroupMessage.Removed _ -> proto.setIsTombstone(true).build();
      case GroupMessage.StoreAlive alive -> withStatus(proto, alive.status()).build();
      case GroupMessage.ResolvedTs(_, _, var groups) ->
          proto.setExtraCtx(ReadCodec.encode(groups).toByteString()).build();
      case GroupMessage.ReadIndexRejected rejected ->
          proto
              .setMessage(
                  kvproto.eraftpb.Message.newBuilder()
                      .setMsgType(MessageType.MsgReadIndexResp)
                      .setReject(true)
                      .setContext(contextNumber(rejected.requestId())))
              .setExtraCtx(UnsafeByteOperations.unsafeWrap(rejected.reason()))
              .build();
      case GroupMessage.Hibernate hibernate ->
          proto
              .setMessage(kvproto.eraftpb.Message.newBuilder().setTerm(hibernate.term()))
              .setExtraMsg(
                  ExtraMessage.newBuilder()
                      .setType(type(hibernate.kind()))
                      .setIndex(hibernate.index()))
              .build();
      case GroupMessage.EntryFiles files -> proto.setMessage(encodeFiles(files)).build();
      case GroupMessage.DestroyRange request -> withRequest(proto, request).build();
      case GroupMessage.Merged merged ->
          proto.setMergeTarget(Region.newBuilder().setId(merged.target())).build();
    };
  }

  /// Proposals are never forwarded, so their message type is free.
  private static kvproto.eraftpb.Message encodeFiles(GroupMessage.EntryFiles files) {
    return kvproto.eraftpb.Message.newBuilder()
        .setMsgType(MessageType.MsgPropose)
        .setIndex(files.index())
        .setContext(UnsafeByteOperations.unsafeWrap(files.entry()))
        .build();
  }

  /// The same type as [#encodeFiles], without a context.
  private static RaftMessage.Builder withRequest(
      RaftMessage.Builder proto, GroupMessage.DestroyRange request) {
    return proto
        .setStartKey(UnsafeByteOperations.unsafeWrap(request.range().start().bytes()))
        .setEndKey(UnsafeByteOperations.unsafeWrap(request.range().end().bytes()))
        .setMessage(
            kvproto.eraftpb.Message.newBuilder()
                .setMsgType(MessageType.MsgPropose)
                .setTerm(request.term())
                .setIndex(request.index()));
  }

  private static @Nullable GroupMessage decodeProposal(RaftMessage proto, MessageEpoch epoch) {
    long group = proto.getRegionId();
    var from = peer(proto.getFromPeer());
    var to = peer(proto.getToPeer());
    var raft = proto.getMessage();
    if (!raft.getContext().isEmpty()) {
      byte[] entry = raft.getContext().toByteArray();
      return new GroupMessage.EntryFiles(group, from, to, epoch, raft.getIndex(), entry);
    }
    var range = proto.getEndKey().isEmpty() ? null : keys(proto);
    return range == null
        ? null
        : new GroupMessage.DestroyRange(
            group, from, to, epoch, raft.getTerm(), raft.getIndex(), range);
  }

  /// Decodes a message and attaches `received`. Returns null if it is malformed or of a type
  /// unknown to this version.
  static @Nullable GroupMessage decode(RaftMessage proto, @Nullable ReceivedSnapshot received) {
    long group = proto.getRegionId();
    var from = peer(proto.getFromPeer());
    var to = peer(proto.getToPeer());
    var regionEpoch = proto.getRegionEpoch();
    var disk = fromProto(proto.getDiskUsage());
    var messageEpoch = new MessageEpoch(regionEpoch.getConfVer(), regionEpoch.getVersion(), disk);
    if (proto.getIsTombstone()) {
      return new GroupMessage.Removed(group, from, to, messageEpoch);
    }
    if (group == 0 && !proto.hasMessage()) {
      return proto.getExtraCtx().isEmpty()
          ? new GroupMessage.StoreAlive(from, to, status(proto).with(disk))
          : ReadCodec.decodeResolvedTs(from, to, proto.getExtraCtx());
    }
    if (proto.hasExtraMsg()) {
      var kind = kind(proto.getExtraMsg().getType());
      return kind == null
          ? null
          : new GroupMessage.Hibernate(
              group,
              from,
              to,
              messageEpoch,
              kind,
              proto.getMessage().getTerm(),
              proto.getExtraMsg().getIndex());
    }
    if (proto.hasMergeTarget()) {
      return new GroupMessage.Merged(group, from, to, messageEpoch, proto.getMergeTarget().getId());
    }
    var raft = proto.getMessage();
    if (raft.getMsgType() == MessageType.MsgPropose) {
      return decodeProposal(proto, messageEpoch);
    }
    if (raft.getMsgType() == MessageType.MsgReadIndexResp && raft.getReject()) {
      byte[] reason = proto.getExtraCtx().toByteArray();
      return new GroupMessage.ReadIndexRejected(
          group, from, to, messageEpoch, contextNumber(raft), reason);
    }
    var message = decode(raft);
    if (message == null) {
      return null;
    }
    if (message instanceof Message.ReadIndexRequest && !proto.getExtraCtx().isEmpty()) {
      var intent = ReadCodec.decodeIntent(proto.getExtraCtx());
      return intent == null
          ? null
          : new GroupMessage.OfRaft(
              group, from, to, messageEpoch, message, null, intent, received, 0);
    }
    if (message instanceof Message.Heartbeat || message instanceof Message.HeartbeatReply) {
      long millis = proto.getCairnLeaseMs();
      int lease = millis < 0 || millis > Integer.MAX_VALUE ? 0 : (int) millis;
      return new GroupMessage.OfRaft(
          group, from, to, messageEpoch, message, null, null, received, lease);
    }
    if (!(message instanceof Message.VoteRequest)) {
      return new GroupMessage.OfRaft(group, from, to, messageEpoch, message, null, received);
    }
    var keys = keys(proto);
    return keys == null
        ? null
        : new GroupMessage.OfRaft(group, from, to, messageEpoch, message, keys, received);
  }

  private static RaftMessage.Builder withStatus(RaftMessage.Builder proto, StoreStatus status) {
    var pd =
        switch (status.pd()) {
          case UNKNOWN -> CairnPdConnection.PD_UNKNOWN;
          case STABLE -> CairnPdConnection.PD_STABLE;
          case LOST -> CairnPdConnection.PD_LOST;
        };
    var phase =
        switch (status.phase()) {
          case SERVING -> CairnStorePhase.STORE_SERVING;
          case CATCHING_UP -> CairnStorePhase.STORE_CATCHING_UP;
          case STOPPING -> CairnStorePhase.STORE_STOPPING;
        };
    return proto
        .setCairnPhase(phase)
        .setCairnDiskLatencyMs(status.diskLatencyMillis())
        .setCairnDiskHung(status.diskHung())
        .setCairnZone(status.zone())
        .setCairnPdConnection(pd)
        .setCairnDebtPercent(status.debtPercent());
  }

  private static StoreStatus status(RaftMessage proto) {
    if (!proto.hasCairnDiskLatencyMs()) {
      return StoreStatus.UNKNOWN;
    }
    var pd =
        switch (proto.getCairnPdConnection()) {
          case PD_UNKNOWN, UNRECOGNIZED -> PdConnection.UNKNOWN;
          case PD_STABLE -> PdConnection.STABLE;
          case PD_LOST -> PdConnection.LOST;
        };
    var phase =
        switch (proto.getCairnPhase()) {
          case STORE_SERVING, UNRECOGNIZED -> Phase.SERVING;
          case STORE_CATCHING_UP -> Phase.CATCHING_UP;
          case STORE_STOPPING -> Phase.STOPPING;
        };
    return new StoreStatus(
            proto.getCairnDiskLatencyMs(), proto.getCairnDiskHung(), proto.getCairnZone())
        .with(pd)
        .with(phase)
        .withDebt(Math.clamp(proto.getCairnDebtPercent(), 0, DEBT_PERCENT_MAX));
  }

  private static @Nullable KeyRange keys(RaftMessage proto) {
    return ReadCodec.decodeRange(proto.getStartKey(), proto.getEndKey());
  }

  private static ExtraMessageType type(GroupMessage.Hibernate.Kind kind) {
    return switch (kind) {
      case REQUEST -> ExtraMessageType.MsgHibernateRequest;
      case RESPONSE -> ExtraMessageType.MsgHibernateResponse;
      case WAKE_UP -> ExtraMessageType.MsgRegionWakeUp;
      case CHECK_STALE_PEER -> ExtraMessageType.MsgCheckStalePeer;
    };
  }

  private static GroupMessage.Hibernate.@Nullable Kind kind(ExtraMessageType type) {
    return switch (type) {
      case MsgHibernateRequest -> GroupMessage.Hibernate.Kind.REQUEST;
      case MsgHibernateResponse -> GroupMessage.Hibernate.Kind.RESPONSE;
      case MsgRegionWakeUp -> GroupMessage.Hibernate.Kind.WAKE_UP;
      case MsgCheckStalePeer -> GroupMessage.Hibernate.Kind.CHECK_STALE_PEER;
      default -> null;
    };
  }

  private static kvproto.disk_usage.DiskUsage toProto(DiskUsage usage) {
    return switch (usage) {
      case NORMAL -> kvproto.disk_usage.DiskUsage.Normal;
      case ALMOST_FULL -> kvproto.disk_usage.DiskUsage.AlmostFull;
      case ALREADY_FULL -> kvproto.disk_usage.DiskUsage.AlreadyFull;
    };
  }

  private static DiskUsage fromProto(kvproto.disk_usage.DiskUsage usage) {
    return switch (usage) {
      case Normal, UNRECOGNIZED -> DiskUsage.NORMAL;
      case AlmostFull -> DiskUsage.ALMOST_FULL;
      case AlreadyFull -> DiskUsage.ALREADY_FULL;
    };
  }

  private static Peer peer(PeerRef peer) {
    return Peer.newBuilder()
        .setId(peer.id())
        .setStoreId(peer.store())
        .setRole(peer.learner() ? PeerRole.Learner : PeerRole.Voter)
        .build();
  }

  private static PeerRef peer(Peer peer) {
    return new PeerRef(peer.getId(), peer.getStoreId(), peer.getRole() == PeerRole.Learner);
  }

  private static kvproto.eraftpb.Message encode(Message message) {
    var proto =
        kvproto.eraftpb.Message.newBuilder()
            .setFrom(message.from())
            .setTo(message.to())
            .setTerm(message.term());
    switch (message) {
      case Message.Append append -> {
        proto
            .setMsgType(MessageType.MsgAppend)
            .setIndex(append.prevIndex())
            .setLogTerm(append.prevTerm())
            .setCommit(append.commit());
        append.entries().forEach(entry -> proto.addEntries(encode(entry)));
      }
      case Message.AppendReply reply ->
          proto
              .setMsgType(MessageType.MsgAppendResponse)
              .setIndex(reply.index())
              .setReject(reply.reject())
              .setRejectHint(reply.hintIndex())
              .setLogTerm(reply.hintTerm())
              .setCommit(reply.commit());
      case Message.Heartbeat heartbeat ->
          proto
              .setMsgType(MessageType.MsgHeartbeat)
              .setCommit(heartbeat.commit())
              .setIndex(heartbeat.committed())
              .setContext(contextNumber(heartbeat.round()));
      case Message.HeartbeatReply reply ->
          proto
              .setMsgType(MessageType.MsgHeartbeatResponse)
              .setContext(contextNumber(reply.round()))
              .setCommit(reply.commit());
      case Message.VoteRequest request -> {
        proto
            .setMsgType(request.pre() ? MessageType.MsgRequestPreVote : MessageType.MsgRequestVote)
            .setIndex(request.lastIndex())
            .setLogTerm(request.lastTerm())
            .setCommit(request.commit())
            .setRejectHint(request.commitTerm());
        if (request.transfer()) {
          proto.setContext(UnsafeByteOperations.unsafeWrap(TRANSFER_CAMPAIGN));
        }
      }
      case Message.VoteReply reply ->
          proto
              .setMsgType(
                  reply.pre()
                      ? MessageType.MsgRequestPreVoteResponse
                      : MessageType.MsgRequestVoteResponse)
              .setReject(reply.rejected())
              .setCommit(reply.commit())
              .setLogTerm(reply.commitTerm());
      case Message.InstallSnapshot install ->
          proto.setMsgType(MessageType.MsgSnapshot).setSnapshot(encode(install.meta()));
      case Message.TimeoutNow _ -> proto.setMsgType(MessageType.MsgTimeoutNow);
      case Message.ReadIndexRequest request ->
          proto.setMsgType(MessageType.MsgReadIndex).setContext(contextNumber(request.id()));
      case Message.ReadIndexReply reply ->
          proto
              .setMsgType(MessageType.MsgReadIndexResp)
              .setIndex(reply.index())
              .setContext(contextNumber(reply.id()));
    }
    return proto.build();
  }

  private static @Nullable Message decode(kvproto.eraftpb.Message m) {
    long from = m.getFrom();
    long to = m.getTo();
    long term = m.getTerm();
    return switch (m.getMsgType()) {
      case MsgAppend ->
          new Message.Append(
              from, to, term, m.getIndex(), m.getLogTerm(), entries(m), m.getCommit());
      case MsgAppendResponse ->
          new Message.AppendReply(
              from,
              to,
              term,
              m.getIndex(),
              m.getReject(),
              m.getRejectHint(),
              m.getLogTerm(),
              m.getCommit());
      case MsgHeartbeat ->
          new Message.Heartbeat(from, to, term, m.getCommit(), m.getIndex(), contextNumber(m));
      case MsgHeartbeatResponse ->
          new Message.HeartbeatReply(from, to, term, contextNumber(m), m.getCommit());
      case MsgRequestVote -> vote(m, false);
      case MsgRequestPreVote -> vote(m, true);
      case MsgRequestVoteResponse -> voteReply(m, false);
      case MsgRequestPreVoteResponse -> voteReply(m, true);
      case MsgSnapshot -> {
        var meta = decode(m.getSnapshot().getMetadata());
        yield meta == null ? null : new Message.InstallSnapshot(from, to, term, meta);
      }
      case MsgTimeoutNow -> new Message.TimeoutNow(from, to, term);
      case MsgReadIndex -> new Message.ReadIndexRequest(from, to, term, contextNumber(m));
      case MsgReadIndexResp ->
          new Message.ReadIndexReply(from, to, term, contextNumber(m), m.getIndex());
      default -> null;
    };
  }

  private static Message vote(kvproto.eraftpb.Message m, boolean pre) {
    return new Message.VoteRequest(
        m.getFrom(),
        m.getTo(),
        m.getTerm(),
        pre,
        m.getIndex(),
        m.getLogTerm(),
        !m.getContext().isEmpty(),
        m.getCommit(),
        m.getRejectHint());
  }

  private static Message voteReply(kvproto.eraftpb.Message m, boolean pre) {
    return new Message.VoteReply(
        m.getFrom(), m.getTo(), m.getTerm(), pre, m.getReject(), m.getCommit(), m.getLogTerm());
  }

  private static ByteString contextNumber(long number) {
    return UnsafeByteOperations.unsafeWrap(ByteBuffer.allocate(8).putLong(0, number));
  }

  private static long contextNumber(kvproto.eraftpb.Message m) {
    return m.getContext().size() == 8 ? m.getContext().asReadOnlyByteBuffer().getLong() : 0;
  }

  private static kvproto.eraftpb.Entry encode(Entry entry) {
    return kvproto.eraftpb.Entry.newBuilder()
        .setEntryType(
            switch (entry.kind()) {
              case NORMAL -> EntryType.EntryNormal;
              case CHANGE -> EntryType.EntryConfChangeV2;
            })
        .setTerm(entry.term())
        .setIndex(entry.index())
        .setData(UnsafeByteOperations.unsafeWrap(entry.data()))
        .build();
  }

  private static List<Entry> entries(kvproto.eraftpb.Message message) {
    var entries = new ArrayList<Entry>(message.getEntriesCount());
    for (var entry : message.getEntriesList()) {
      var kind =
          entry.getEntryType() == EntryType.EntryNormal ? EntryKind.NORMAL : EntryKind.CHANGE;
      entries.add(
          new Entry(entry.getTerm(), entry.getIndex(), kind, WireBytes.of(entry.getData())));
    }
    return entries;
  }

  private static Snapshot encode(SnapshotMeta meta) {
    var configuration = meta.configuration();
    var conf = kvproto.eraftpb.ConfState.newBuilder().setAutoLeave(configuration.autoLeave());
    configuration.voters().forEach(conf::addVoters);
    configuration.outgoing().forEach(conf::addVotersOutgoing);
    configuration.learners().forEach(conf::addLearners);
    configuration.learnersNext().forEach(conf::addLearnersNext);
    return Snapshot.newBuilder()
        .setMetadata(
            SnapshotMetadata.newBuilder()
                .setIndex(meta.index())
                .setTerm(meta.term())
                .setConfState(conf))
        .build();
  }

  private static @Nullable SnapshotMeta decode(SnapshotMetadata meta) {
    var configuration = decode(meta.getConfState());
    return configuration == null
        ? null
        : new SnapshotMeta(meta.getIndex(), meta.getTerm(), configuration);
  }

  private static @Nullable ConfState decode(kvproto.eraftpb.ConfState conf) {
    try {
      return new ConfState(
          peerSet(conf.getVotersList()),
          peerSet(conf.getVotersOutgoingList()),
          peerSet(conf.getLearnersList()),
          peerSet(conf.getLearnersNextList()),
          conf.getAutoLeave());
    } catch (IllegalArgumentException _) {
      return null;
    }
  }

  private static PeerSet peerSet(List<Long> ids) {
    return PeerSet.of(ids.stream().mapToLong(Long::longValue).toArray());
  }
}
