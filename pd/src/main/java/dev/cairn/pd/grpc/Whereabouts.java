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
record Whereabouts(PeerLinks links, Membership membership) implements AddressBook {
  @Override
  public void find(long store, Consumer<StoreAddress> found) {
    var member = membership.find(store);
    if (member != null && !member.peerUrls().isEmpty()) {
      found.accept(new StoreAddress.At(PeerLinks.address(member)));
    } else {
      askTheOthers(store, found);
    }
  }

  private void askTheOthers(long wanted, Consumer<StoreAddress> found) {
    long self = membership.self().id();
    var others = membership.everybody().stream().filter(one -> one.id() != self).toList();
    var open = new AtomicInteger(others.size());
    var over = new AtomicBoolean(others.isEmpty());
    var unknown = new StoreAddress.Unknown("no known PD member has an address for this member");
    if (over.get()) {
      found.accept(unknown);
    }
    for (Member other : others) {
      links.ask(
          other,
          known -> {
            var there =
                known.stream()
                    .filter(one -> one.id() == wanted && !one.peerUrls().isEmpty())
                    .findFirst();
            boolean last = open.decrementAndGet() == 0;
            if ((there.isPresent() || last) && over.compareAndSet(false, true)) {
              found.accept(
                  there
                      .<StoreAddress>map(one -> new StoreAddress.At(PeerLinks.address(one)))
                      .orElse(unknown));
            }
          });
    }
  }
}
