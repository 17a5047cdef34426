package dev.cairn.base.error;

/// The kinds of [CairnException], each with a stable name and advice for the operator. Every code
/// is listed in docs/reference/errors.md.
public enum ErrorCode {
  /// A setting, flag or other user input is invalid.
  CONFIG_INVALID(Hint.OMITTED, "correct the setting or argument that the message names"),
  /// Another process listens on the address.
  ADDRESS_IN_USE(Hint.APPENDED, "stop the other process, or choose another address with that flag"),
  /// The data directory is locked.
  DATA_DIR_IN_USE(
      Hint.APPENDED, "stop the other process, or give this one its own directory with --data-dir"),
  /// The data directory belongs to another or a removed store, member, cluster or program.
  DATA_DIR_FOREIGN(
      Hint.APPENDED,
      "point --data-dir at this server's own directory, or at an empty one to join as a new"
          + " server"),
  /// Data or the cluster uses a format that this binary does not support.
  DATA_VERSION_UNKNOWN(Hint.APPENDED, "run a version of Cairn that supports this format"),
  /// A file or stored value is corrupt.
  FILE_CORRUPT(
      Hint.APPENDED,
      "if this stops a store or PD member, replace it; see docs/reference/errors.md"),
  /// The disk is full.
  DISK_FULL(Hint.APPENDED, "free space on the disk that holds the data directory, then restart"),
  /// A file operation failed.
  DISK_FAILED(Hint.OMITTED, "check the path, its permissions and the system log for disk errors"),
  /// PD cannot be reached.
  PD_UNREACHABLE(
      Hint.APPENDED,
      "check that PD is running, that --pd, --join or your client names its client address, and that both sides or neither use TLS"),
  /// This PD member is not the leader, or has just lost leadership.
  PD_NOT_LEADING(Hint.OMITTED, "send the request to the PD leader, which GetMembers returns"),
  /// This PD member was removed from its cluster.
  MEMBER_REMOVED(
      Hint.APPENDED, "to add it as a new member, empty its data directory and give --join"),
  /// This PD member has lost Raft log entries that it had acknowledged.
  MEMBER_OUTDATED(
      Hint.APPENDED,
      "remove it with 'cairn ctl member delete', then start it with --join and an empty data"
          + " directory"),
  /// PD belongs to a different cluster than the data directory or client.
  CLUSTER_MISMATCH(Hint.APPENDED, "point --pd at the cluster that this process belongs to"),
  /// A request or command was rejected or failed.
  REQUEST_FAILED(Hint.OMITTED, "see the message; retry a write only if it did not take effect"),
  /// An invariant is violated.
  BUG(Hint.APPENDED, "this is a bug; keep the logs and the data directory, and report it");

  /// Whether exception messages end with the advice. Append it only if it is right wherever the
  /// code is used; otherwise each message must give its own remedy.
  private enum Hint {
    APPENDED,
    OMITTED
  }

  private final Hint hint;
  private final String advice;

  ErrorCode(Hint hint, String advice) {
    this.hint = hint;
    this.advice = advice;
  }

  /// What an operator usually does about this kind of error, as a lower-case phrase.
  public String advice() {
    return advice;
  }

  String withHint(String message) {
    return hint == Hint.APPENDED ? message + " (" + advice + ")" : message;
  }
}
