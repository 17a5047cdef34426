package dev.cairn.tools.fence;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import org.jspecify.annotations.Nullable;

/// A call of [WriteFences] failed for a reason that its caller may treat specially.
public final class WriteFenceException extends CairnException {
  private static final long serialVersionUID = 1;

  private final Kind kind;

  /// Why the call failed.
  public enum Kind {
    /// The cluster is one of TiKV.
    UNSUPPORTED,
    /// The caller's role may not do this. Nothing has changed.
    DENIED,
    /// The fence does not have the expected version. Nothing has changed.
    CONFLICT,
    /// A server has not confirmed the fences in time. They stay as they are.
    NOT_ENFORCED
  }

  WriteFenceException(Kind kind, String message, @Nullable Throwable cause) {
    super(ErrorCode.REQUEST_FAILED, message, cause);
    this.kind = kind;
  }

  public Kind kind() {
    return kind;
  }
}
