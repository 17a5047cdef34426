package dev.cairn.pd.metadata.member;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import java.net.URI;
import java.util.List;
import java.util.Optional;

/// A PD member. Stored as `pdpb.Member`.
///
/// @param id never 0 and never reused
/// @param name empty for a member that was added but has not started yet
/// @param peerUrls the URLs for other members, with scheme; empty for a standalone PD
/// @param clientUrls the URLs for clients, with scheme; empty until the member reports them
/// @param leaderPriority the healthy member with the highest priority becomes leader
public record Member(
    long id, String name, List<String> peerUrls, List<String> clientUrls, int leaderPriority) {
  public Member {
    peerUrls = List.copyOf(peerUrls);
    clientUrls = List.copyOf(clientUrls);
  }

  /// A member with no client URLs and the default priority.
  public Member(long id, String name, List<String> peerUrls) {
    this(id, name, peerUrls, List.of(), 0);
  }

  /// The first peer URL as `host:port`.
  public Optional<String> peerAddress() {
    return peerUrls.stream().findFirst().map(url -> URI.create(url).getAuthority());
  }

  public Member withName(String newName) {
    return new Member(id, newName, peerUrls, clientUrls, leaderPriority);
  }

  public Member withPeerUrls(List<String> urls) {
    return new Member(id, name, urls, clientUrls, leaderPriority);
  }

  public Member withClientUrls(List<String> urls) {
    return new Member(id, name, peerUrls, urls, leaderPriority);
  }

  public Member withLeaderPriority(int priority) {
    return new Member(id, name, peerUrls, clientUrls, priority);
  }

  public byte[] encode() {
    return kvproto.pdpb.Member.newBuilder()
        .setMemberId(id)
        .setName(name)
        .addAllPeerUrls(peerUrls)
        .addAllClientUrls(clientUrls)
        .setLeaderPriority(leaderPriority)
        .build()
        .toByteArray();
  }

  public static Member decode(byte[] encoded) {
    try {
      return fromProto(kvproto.pdpb.Member.parseFrom(encoded));
    } catch (InvalidProtocolBufferException e) {
      throw new CairnException(ErrorCode.FILE_CORRUPT, "corrupt member record in PD metadata", e);
    }
  }

  public static Member fromProto(kvproto.pdpb.Member member) {
    return new Member(
        member.getMemberId(),
        member.getName(),
        member.getPeerUrlsList(),
        member.getClientUrlsList(),
        member.getLeaderPriority());
  }
}
