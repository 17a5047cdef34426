package dev.cairn.pd.metadata.membership;

/// A membership change or leader transfer was rejected. The message gives the reason and the
/// remedy.
public final class MembershipException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final Reason reason;

  public enum Reason {
    /// There is no such member.
    NOT_FOUND,
    /// Another member has that name or peer URL.
    ALREADY_EXISTS,
    /// A peer URL is malformed or missing.
    INVALID_PEER_URL,
    /// The remaining voters lack a quorum, or the transferee is unavailable.
    MEMBERS_UNAVAILABLE,
    /// The member to promote is already a voter.
    NOT_LEARNER,
    /// The learner has not caught up yet.
    LEARNER_NOT_READY
  }

  MembershipException(Reason reason, String message) {
    super(message);
    this.reason = reason;
  }

  public Reason reason() {
    return reason;
  }
}
