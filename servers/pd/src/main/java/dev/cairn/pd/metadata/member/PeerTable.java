package dev.cairn.pd.metadata.member;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Where each member has answered, and where it is said to be. Thread-safe.
final class PeerTable {
  private final Map<Long, Location> locations = new HashMap<>();
  private final Map<Long, List<String>> announced = new HashMap<>();
  private final Map<Long, String> reported = new HashMap<>();

  /// An address at which a member answered the last time that it was asked.
  record Location(String address, PeerAnswer answer) {
    long incarnation() {
      return answer.greeting().incarnation();
    }

    /// Lower is better, in the member's own order.
    int rank() {
      int index = answer.greeting().addresses().indexOf(address);
      return index < 0 ? Integer.MAX_VALUE : index;
    }
  }

  synchronized @Nullable Location location(long member) {
    return locations.get(member);
  }

  synchronized List<Location> locations() {
    return List.copyOf(locations.values());
  }

  /// Records an answer. A second process with the same id does not replace one that still answers,
  /// unless it is at the member's recorded address.
  synchronized void put(Location found, boolean isRecorded) {
    long member = found.answer().greeting().member();
    clear(found.address());
    var current = locations.get(member);
    if (current == null
        || (current.incarnation() == found.incarnation()
            ? found.rank() < current.rank()
            : isRecorded)) {
      locations.put(member, found);
    }
  }

  /// Records that no member answers at `address`.
  synchronized void clear(String address) {
    locations.values().removeIf(location -> location.address().equals(address));
  }

  /// Records the addresses that a member gives for itself.
  synchronized void announce(Greeting greeting) {
    announced.put(greeting.member(), greeting.addresses());
  }

  /// Records the address that one member gives for another.
  synchronized void report(long member, String address) {
    reported.put(member, address);
  }

  synchronized @Nullable String reported(long member) {
    return reported.get(member);
  }

  /// The announced and reported addresses of a member.
  synchronized Set<String> candidates(long member) {
    var addresses = new HashSet<>(announced.getOrDefault(member, List.of()));
    var fromOthers = reported.get(member);
    if (fromOthers != null) {
      addresses.add(fromOthers);
    }
    return addresses;
  }
}
