package dev.cairn.server;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.rpc.placement.PdClient;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the steps of a store's start that need PD.
///
/// @param isUnlimited whether a step is repeated for as long as PD is unreachable
record PdWait(PdClient pd, boolean isUnlimited) {
  private static final Logger log = LoggerFactory.getLogger(PdWait.class);

  /// A step that is safe to repeat after any of its calls to PD has timed out.
  interface Step<T> {
    T run() throws IOException;
  }

  /// Returns the step's result. Throws its other failures, and a timeout if PD denies this store
  /// access.
  <T> T until(Step<T> step) throws IOException {
    while (true) {
      try {
        return step.run();
      } catch (CairnException e) {
        if (!isUnlimited || e.code() != ErrorCode.PD_UNREACHABLE || pd.deniesAccess()) {
          throw e;
        }
        log.atWarn()
            .addKeyValue("reason", e.getMessage())
            .log(
                "store is waiting for PD; check that PD is running, that --pd names its client"
                    + " address, and that both sides or neither use TLS");
      }
    }
  }
}
