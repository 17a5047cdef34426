package dev.cairn.cli.gateway;

import static dev.cairn.base.error.InvalidInput.requireValid;

import dev.cairn.base.bytes.Batches;
import dev.cairn.cli.terminal.CliCommand;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.gateway.storage.DeviceStore;
import dev.cairn.gateway.storage.KeptStore;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/// `cairn gateway discard`.
@SuppressWarnings("FieldCanBeFinal") // picocli sets them
@Command(name = "discard", description = "Deletes kept messages for good.")
final class DiscardCommand extends CliCommand {
  @ParentCommand private @Nullable GatewayCommand parent;
  @Mixin private KeptSelection selection = new KeptSelection();

  @Option(names = "--all", description = "Delete all of them.")
  private boolean all;

  @Override
  public Integer call() {
    requireValid(all == selection.isAll(), "give either --all, or --topic or --reason");
    var cairn = Objects.requireNonNull(parent).config().cairn();
    try (var client = cairn.client().connect()) {
      var store = new DeviceStore(client.raw(), cairn.prefix());
      long count = 0;
      var selected = selection.from(store).iterator();
      for (var some : Batches.of(selected, KeptStore::size)) {
        store.kept().delete(some);
        count += some.stream().filter(kept -> kept.part() == 1).count();
      }
      say("discarded: " + count);
      return Exit.OK;
    }
  }
}
