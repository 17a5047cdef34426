package dev.cairn.rpc.placement;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import kvproto.pdpb.ErrorType;

/// PD returned an error in the response header. The call had no effect.
public final class PdRefusedException extends CairnException {
  private static final long serialVersionUID = 1;

  private final ErrorType type;
  private final String reason;

  PdRefusedException(String call, kvproto.pdpb.Error error) {
    super(
        ErrorCode.REQUEST_FAILED,
        "PD refused " + call + ": " + error.getType() + " " + error.getMessage());
    this.type = error.getType();
    this.reason = error.getMessage();
  }

  /// The error message in the header.
  public String reason() {
    return reason;
  }

  /// The error type in the header.
  public ErrorType type() {
    return type;
  }
}
