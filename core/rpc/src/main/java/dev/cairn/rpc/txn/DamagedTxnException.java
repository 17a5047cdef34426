package dev.cairn.rpc.txn;

import java.io.IOException;
import kvproto.kvrpcpb.KeyError;

/// A transaction's locks cannot be resolved until a damaged record is repaired.
public final class DamagedTxnException extends IOException {
  private static final long serialVersionUID = 1L;

  private final KeyError error;

  /// @param error the store's response, with `cairn_is_damaged`
  public DamagedTxnException(KeyError error) {
    super("locks cannot be resolved: " + error.getAbort());
    this.error = error;
  }

  /// The store's response.
  public KeyError error() {
    return error;
  }
}
