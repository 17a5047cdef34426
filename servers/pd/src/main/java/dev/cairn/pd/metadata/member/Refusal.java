package dev.cairn.pd.metadata.member;

/// Why a PD process must not take part in its Raft group.
public sealed interface Refusal {
  /// Another process runs with this member id at `address`.
  record Duplicate(String address) implements Refusal {}

  /// The cluster has continued without this member, after `--force-new-cluster`.
  record Superseded() implements Refusal {}

  /// This member's log is empty, but the member named `witness` knows that it has run before.
  record Wiped(String witness) implements Refusal {}

  /// This member's log ends before an index that the member named `witness` knows it had stored.
  record Restored(String witness, long lastIndex, long acknowledgedIndex) implements Refusal {}
}
