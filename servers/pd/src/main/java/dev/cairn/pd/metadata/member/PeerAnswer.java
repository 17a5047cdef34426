package dev.cairn.pd.metadata.member;

import java.util.List;

/// The response to a [Greeting].
///
/// @param self the responder's own record, with its current client URLs
/// @param others the other members, with the peer URLs at which the responder knows them
/// @param duplicateAddress where another process runs with the caller's member id; empty if none
/// @param acknowledgedIndex the caller's [Membership#acknowledgedIndex]
public record PeerAnswer(
    Greeting greeting,
    Member self,
    List<Member> others,
    String duplicateAddress,
    long acknowledgedIndex) {
  public PeerAnswer {
    others = List.copyOf(others);
  }
}
