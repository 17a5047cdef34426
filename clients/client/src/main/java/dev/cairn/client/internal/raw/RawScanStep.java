package dev.cairn.client.internal.raw;

import dev.cairn.client.routing.ReadAhead;
import dev.cairn.client.routing.ReadAhead.Page;
import dev.cairn.client.routing.ReadAhead.Request;
import dev.cairn.client.routing.ReadAhead.Step;
import dev.cairn.client.routing.Router;
import dev.cairn.client.routing.ScanCursor;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/// Sends the requests of one [ReadAhead] step of a raw scan.
///
/// @param reader sends one request until it is served
record RawScanStep(
    RawSender sender, Router router, BiFunction<RawCall, Request, CompletableFuture<Page>> reader) {
  /// The operation does not move the cursor, because its caller may have stopped waiting for it.
  RawOperation<Step> operation(String name, ScanCursor cursor, int wanted) {
    return new RawOperation<>(
        name,
        call ->
            sender
                .lookUp(call, ReadAhead.keysToLookUp(cursor, router))
                .thenCompose(done -> read(call, ReadAhead.plan(cursor, wanted, router))));
  }

  private CompletableFuture<Step> read(RawCall call, List<Request> requests) {
    var pages = new ArrayList<CompletableFuture<Optional<Page>>>();
    pages.add(reader.apply(call, requests.get(0)).thenApply(Optional::of));
    for (var request : requests.subList(1, requests.size())) {
      var speculative =
          new RawCall(call.name, router.speculationOf(call.deadline), call.options, call.readMode);
      pages.add(
          reader.apply(speculative, request).handle((page, failure) -> Optional.ofNullable(page)));
    }
    return CompletableFuture.allOf(pages.toArray(CompletableFuture<?>[]::new))
        .thenApply(done ->
            new Step(requests, pages.stream().flatMap(page -> page.join().stream()).toList()));
  }
}
