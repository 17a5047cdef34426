package dev.cairn.net.pdapi;

import dev.cairn.net.pdapi.PdJson.MayBeAbsent;
import dev.cairn.net.pdapi.PdJson.OmitEmpty;
import dev.cairn.net.pdapi.PdJson.OmitNull;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// `GET /members`. The ids of upstream PD use all 64 bits.
///
/// @param learners the members that are joining
public record MembersResponse(
    Header header,
    List<Member> members,
    @OmitEmpty List<Member> learners,
    Member leader,
    Member etcdLeader) {
  public record Header(BigInteger clusterId) {}

  /// Also `GET /leader`.
  ///
  /// @param labels null from TiKV's PD
  public record Member(
      String name,
      BigInteger memberId,
      @MayBeAbsent List<String> peerUrls,
      @MayBeAbsent List<String> clientUrls,
      @OmitEmpty int leaderPriority,
      @OmitNull @Nullable Map<String, String> labels,
      @MayBeAbsent String deployPath,
      @MayBeAbsent String binaryVersion,
      @MayBeAbsent String gitHash) {
    /// Empty if the member has not started yet.
    public String clientUrl() {
      return clientUrls.isEmpty() ? "" : clientUrls.getFirst();
    }
  }

  /// An element of `GET /health`.
  public record Health(
      String name, BigInteger memberId, @MayBeAbsent List<String> clientUrls, boolean health) {}
}
