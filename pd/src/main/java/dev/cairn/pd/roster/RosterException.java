package dev.cairn.pd.roster;

/// A membership change or leader transfer was rejected. The message gives the reason and the
/// remedy.
public final class RosterException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final Reason reason;

  public enum Reason {
    /// There is no such member.
    UNKNOWN,
    /// Another member has that name or peer URL.
    TAKEN,
    /// A peer URL is malformed or missing.
    ADDRESS,
    /// The remaining voters lack a quorum, or the transferee is unavailable.
    SILENT,
    /// The member to promote is already a voter.
    VOTES,
    /// The learner has not caught up yet.
    BEHIND
  }

  RosterException(Reason reason, String message) {
    super(message);
    this.reason = reason;
  }

  public Reason reason() {
    return reason;
  }
}
