package dev.cairn.server.raw;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.ReplicatedKv;
import dev.cairn.engine.replicated.WriteCommand;
import dev.cairn.engine.replicated.WriteListener;
import dev.cairn.engine.replicated.WriteOutcome;
import dev.cairn.server.admission.Admission;
import dev.cairn.server.operation.Checks;
import java.util.function.Consumer;
import kvproto.kvrpcpb.Context;
import org.jspecify.annotations.Nullable;

/// Hands writes to the Region, as many as the store has room for.
///
/// @param kv whom they go to
/// @param admission how many may be under way
/// @param rules what may be written, and how it is kept
record Writing(ReplicatedKv kv, Admission admission, RawRules rules) {
  /// Writes; `done` hears null when it has happened, else why not. `bytes` is the size of keys and
  /// values.
  void write(
      Context context,
      WriteCommand.Mutate command,
      long bytes,
      Consumer<@Nullable RegionError> done) {
    submit(
        context,
        command,
        bytes,
        outcome ->
            done.accept(
                switch (outcome) {
                  case WriteOutcome.Applied() -> null;
                  case WriteOutcome.Refused(var error) -> error;
                  case WriteOutcome.Swapped _ ->
                      throw new CairnException(ErrorCode.BUG, "a put was answered as a swap");
                }));
  }

  void submit(Context context, WriteCommand command, long bytes, WriteListener done) {
    if (!admission.tryEnter(bytes)) {
      // Writes that are stuck on a hung disk keep their memory.
      var redirect = kv.redirect(context.getRegionId());
      done.accept(new WriteOutcome.Refused(redirect == null ? admission.busy() : redirect));
      return;
    }
    kv.write(
        Checks.address(context),
        command,
        outcome -> {
          admission.leave(bytes);
          done.accept(outcome);
        });
  }
}
