package dev.cairn.pd.metadata.member;

import java.util.List;

/// The addresses that a member's flags supply, each as `host:port`. Any of them may be stale.
///
/// @param own where this member's peer port may be reachable, the preferred address first
/// @param peers the peer addresses in `--initial-cluster`
/// @param clients the client addresses in `--join`
public record PeerHints(List<String> own, List<String> peers, List<String> clients) {
  public PeerHints {
    own = List.copyOf(own);
    peers = List.copyOf(peers);
    clients = List.copyOf(clients);
  }
}
