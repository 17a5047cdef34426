package dev.cairn.client.lock;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;

/// A transaction was refused because its [Lease] has ended. It had no effect.
public final class LockLostException extends CairnException {
  private static final long serialVersionUID = 1;

  LockLostException(String message) {
    super(ErrorCode.REQUEST_FAILED, message);
  }
}
