package dev.cairn.server.pd;

import com.google.protobuf.ByteString;
import dev.cairn.multiraft.transport.AddressBook;
import dev.cairn.multiraft.transport.AddressBook.StoreAddress;
import dev.cairn.rpc.placement.PdClient;
import java.util.Optional;
import java.util.function.Consumer;

/// Asks PD for the store that leads the first Region, which is the deadlock detector. Thread-safe.
public record DetectorLeaderResolver(PdClient pd, AddressBook stores) {
  /// Calls `found` with the store's address, or with empty if it is not known now.
  public void find(Consumer<Optional<String>> found) {
    var _ =
        pd.region(ByteString.EMPTY)
            .handle((first, failure) -> {
              long store =
                  failure == null ? first.map(DetectorLeaderResolver::leaderStoreId).orElse(0L) : 0;
              if (store == 0) {
                found.accept(Optional.empty());
              } else {
                stores.find(
                    store,
                    address ->
                        found.accept(
                            address instanceof StoreAddress.At(var at)
                                ? Optional.of(at)
                                : Optional.empty()));
              }
              return store;
            });
  }

  private static long leaderStoreId(kvproto.pdpb.Region region) {
    return region.getLeader().getStoreId();
  }
}
