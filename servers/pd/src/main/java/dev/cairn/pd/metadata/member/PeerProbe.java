package dev.cairn.pd.metadata.member;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// Asks who is at an address. Thread-safe; never blocks. Every future completes normally within ten
/// seconds, on any thread, and is empty if there was no response.
public interface PeerProbe {
  /// Introduces the caller at a peer address.
  CompletableFuture<Optional<PeerAnswer>> greet(String address, Greeting caller);

  /// Asks at a peer address without introducing the caller. Times out sooner than [#greet], so that
  /// the response to a greeting can wait for it.
  CompletableFuture<Optional<PeerAnswer>> identify(String address);

  /// Asks at a client address for the peer addresses of the member there.
  CompletableFuture<List<String>> peerAddresses(String clientAddress);
}
