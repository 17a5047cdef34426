package dev.cairn.backup.history;

import kvproto.cairnpb.BackupClaim;

/// A point in a cluster's history, which its PD has stored.
///
/// @param term the random id of the term of the PD leader that issued it
public record Claim(long term, long ts) {
  static Claim of(BackupClaim claim) {
    return new Claim(claim.getTerm(), claim.getTs());
  }

  BackupClaim encode() {
    return BackupClaim.newBuilder().setTerm(term).setTs(ts).build();
  }

  /// Whether a cluster that has issued this claim has issued `other` too.
  boolean covers(Claim other) {
    return term == other.term && ts >= other.ts;
  }
}
