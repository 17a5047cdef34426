package dev.cairn.pd.grpc;

import dev.cairn.multiraft.transport.AddressBook;
import dev.cairn.pd.member.Member;
import dev.cairn.pd.member.Membership;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/// Resolves member ids to peer addresses, asking the other members about unknown ids. A member that
/// joined while this one was down may now be the leader, and needs a response before this one can
/// learn of it from the log.
record MemberAddressResolver(PeerConnections links, Membership membership) implements AddressBook {
  @Override
  public void find(long store, Consumer<StoreAddress> callback) {
    var member = membership.find(store);
    if (member != null && !member.peerUrls().isEmpty()) {
      callback.accept(new StoreAddress.At(PeerConnections.address(member)));
    } else {
      resolveFromPeers(store, callback);
    }
  }

  private void resolveFromPeers(long memberId, Consumer<StoreAddress> callback) {
    long self = membership.self().id();
    var others =
        membership.allMembers().stream().filter(candidate -> candidate.id() != self).toList();
    var remaining = new AtomicInteger(others.size());
    var resolved = new AtomicBoolean(others.isEmpty());
    var unknown = new StoreAddress.Unknown("no known PD member has an address for this member");
    if (resolved.get()) {
      callback.accept(unknown);
    }
    for (Member other : others) {
      links.fetchMembers(
          other,
          reported -> {
            var match =
                reported.stream()
                    .filter(
                        candidate -> candidate.id() == memberId && !candidate.peerUrls().isEmpty())
                    .findFirst();
            boolean last = remaining.decrementAndGet() == 0;
            if ((match.isPresent() || last) && resolved.compareAndSet(false, true)) {
              callback.accept(
                  match
                      .<StoreAddress>map(
                          candidate -> new StoreAddress.At(PeerConnections.address(candidate)))
                      .orElse(unknown));
            }
          });
    }
  }
}
