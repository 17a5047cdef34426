package dev.cairn.rpc.placement;

import dev.cairn.base.error.CairnException;
import io.grpc.Status;
import java.util.Locale;
import java.util.concurrent.CompletionException;
import kvproto.metapb.StoreState;
import kvproto.pdpb.GetStoreResponse;
import org.jspecify.annotations.Nullable;

/// Converts a GetStore response or failure to a [StoreLookup]. An unknown store is recognizable
/// only by PD's error text, "invalid store ID 7, not found". A trailer says that it was purged.
final class GetStoreResponseParser {
  private GetStoreResponseParser() {}

  static StoreLookup parse(
      long id, @Nullable GetStoreResponse response, @Nullable Throwable thrown) {
    if (response != null) {
      var store = response.getStore();
      if (store.getState() == StoreState.Tombstone) {
        return new StoreLookup.Tombstone(id);
      }
      return store.getId() == 0 ? new StoreLookup.NotFound(id) : new StoreLookup.Found(store);
    }
    String text =
        thrown == null ? "" : String.valueOf(thrown.getMessage()).toLowerCase(Locale.ROOT);
    if (text.contains("invalid store id") && text.contains("not found")) {
      var trailers = thrown == null ? null : Status.trailersFromThrowable(thrown);
      boolean isPurged = trailers != null && trailers.containsKey(StoreLookup.Tombstone.TRAILER);
      return isPurged ? new StoreLookup.Tombstone(id) : new StoreLookup.NotFound(id);
    }
    if (thrown instanceof CairnException failure) {
      throw failure;
    }
    throw new CompletionException(thrown);
  }
}
