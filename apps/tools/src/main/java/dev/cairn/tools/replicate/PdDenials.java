package dev.cairn.tools.replicate;

import dev.cairn.base.error.CairnException;
import dev.cairn.rpc.placement.PdClient;
import io.grpc.Status;
import java.util.concurrent.CompletableFuture;

/// For the calls to PD that replication can do without, since it needs no admin role.
final class PdDenials {
  private PdDenials() {}

  /// Waits for `call`, and returns `fallback` if the caller's role does not allow it, or PD is that
  /// of TiKV.
  static <T> T orElse(CompletableFuture<T> call, T fallback) {
    try {
      return PdClient.await(call);
    } catch (CairnException e) {
      var code = Status.fromThrowable(e).getCode();
      if (code == Status.Code.PERMISSION_DENIED || code == Status.Code.UNIMPLEMENTED) {
        return fallback;
      }
      throw e;
    }
  }
}
