package dev.cairn.cli.txn;

import com.google.protobuf.ByteString;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cli.raw.DataFlags;
import dev.cairn.cli.terminal.Console;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.client.CairnClient;
import dev.cairn.client.Range;
import dev.cairn.tools.io.ErrorLine;
import dev.cairn.tools.transfer.ServiceSafePoint;
import dev.cairn.tools.undo.MvccHistory;
import dev.cairn.tools.undo.RangeState;
import dev.cairn.tools.undo.Undo;
import java.util.Locale;

/// `cairn txn delete --prefix`: an [Undo] whose wanted state has no keys.
///
/// @param targetOptions those that select the same keys in `cairn undo`
record PrefixDeletion(DataFlags data, Range range, String targetOptions, Console console) {
  int run(CairnClient client) {
    long startTs = client.txn().timestamp();
    var holder = ServiceSafePoint.Holder.ofOneRun("deletion");
    var reversal =
        "to bring them back: cairn undo " + targetOptions + " --missing-only --at " + startTs;
    try (var cluster = data.cluster().connect(1);
        var _ =
            ServiceSafePoint.hold(cluster, data.keyspace(client), holder, startTs, console::note)) {
      var history = new MvccHistory(client, cluster.pd(), range);
      var counts =
          new Undo(history.at(startTs), RangeState.EMPTY, false, ByteString.EMPTY)
              .apply(client, history.deleter(startTs), (_, _, _) -> {});
      long deleted = counts.deleted() + counts.alreadyWanted();
      console.say(
          String.format(Locale.ROOT, "Keys deleted: %,d", deleted)
              + (deleted == 0 ? "" : "; " + reversal));
      if (counts.kept() > 0) {
        console.say(
            String.format(
                Locale.ROOT, "Keys kept because they were written meanwhile: %,d", counts.kept()));
      }
      return Exit.OK;
    } catch (CairnException e) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED,
          ErrorLine.of(e) + "; some keys may have been deleted; " + reversal,
          e);
    }
  }
}
