package dev.cairn.pd.tolerance;

import dev.cairn.pd.cluster.StoreInfo;
import dev.cairn.pd.cluster.StoreMeta;
import dev.cairn.pd.metadata.member.Member;
import dev.cairn.pd.metadata.member.Membership;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import dev.cairn.pd.tolerance.Server.Place;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the host and the zone of each server. Not thread-safe.
///
/// A server without the label `host` is on the host of the labelled servers at its address, if they
/// agree, and otherwise on a host named by its address. A PD member without the label `zone` is in
/// the zone of the stores on its host, if they agree. As in scheduling, case does not matter.
public final class Places {
  private static final String HOST = Failure.HOST.label();
  private static final String ZONE = Failure.ZONE.label();

  private final Map<Member, Map<String, String>> members;
  private final Map<String, String> spellings = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
  private final Map<String, Set<String>> hostsByAddress = new HashMap<>();
  private final Map<String, Set<String>> zonesByHost = new HashMap<>();

  /// `members` gives the labels of each member.
  Places(List<StoreMeta> stores, Map<Member, Map<String, String>> members) {
    this.members = members;
    for (var store : stores) {
      add(hostsByAddress, hostOf(store.address()), canonical(store.label(HOST)));
    }
    for (var member : members.keySet()) {
      addresses(member).forEach(address -> add(hostsByAddress, address, label(member, HOST)));
    }
    for (var store : stores) {
      var place = of(store);
      add(zonesByHost, place.host(), place.zone());
    }
  }

  /// The ids of the voting members in the zone that is preferred for leaders, if there is one.
  public static Set<Long> membersInLeaderZone(PlacementDriver driver, Membership membership) {
    var zone = driver.inspect(state -> state.settings().leaderZone());
    if (zone.isEmpty()) {
      return Set.of();
    }
    var labels = new LinkedHashMap<Member, Map<String, String>>();
    membership.voters().forEach(member -> labels.put(member, membership.labels(member.id())));
    var stores =
        driver.stores().stream()
            .map(StoreInfo::meta)
            .filter(store -> store.state() == StoreMeta.State.UP);
    var places = new Places(stores.toList(), labels);
    return labels.keySet().stream()
        .filter(member -> zone.equalsIgnoreCase(places.of(member).zone()))
        .map(Member::id)
        .collect(Collectors.toSet());
  }

  Place of(StoreMeta store) {
    var label = canonical(store.label(HOST));
    var host = label == null ? hostAt(List.of(hostOf(store.address()))) : label;
    return new Place(host, canonical(store.label(ZONE)), label != null);
  }

  Place of(Member member) {
    var label = label(member, HOST);
    var host = label == null ? hostAt(addresses(member)) : label;
    var zone = label(member, ZONE);
    return new Place(host, zone == null ? only(zonesByHost.get(host)) : zone, label != null);
  }

  private String hostAt(List<String> addresses) {
    for (var address : addresses) {
      var labelled = only(hostsByAddress.get(address));
      if (labelled != null) {
        return labelled;
      }
    }
    return spelling(addresses.isEmpty() ? "localhost" : addresses.getFirst());
  }

  private static List<String> addresses(Member member) {
    return Stream.concat(member.clientUrls().stream(), member.peerUrls().stream())
        .map(Places::hostOf)
        .toList();
  }

  /// The host in a URL or in `host:port`. All loopback addresses are one host.
  private static String hostOf(String address) {
    var host = address.toLowerCase(Locale.ROOT).replaceAll("^\\w+://|:[0-9]*/?$", "");
    return host.matches("127\\.[0-9.]+|\\[::1]") ? "localhost" : host;
  }

  private @Nullable String label(Member member, String key) {
    return canonical(members.getOrDefault(member, Map.of()).getOrDefault(key, ""));
  }

  private @Nullable String canonical(String value) {
    return value.isEmpty() ? null : spelling(value);
  }

  private String spelling(String value) {
    return spellings.computeIfAbsent(value, first -> first);
  }

  private static void add(Map<String, Set<String>> sets, String key, @Nullable String value) {
    if (value != null) {
      sets.computeIfAbsent(key, _ -> new HashSet<>()).add(value);
    }
  }

  private static @Nullable String only(@Nullable Set<String> values) {
    return values != null && values.size() == 1 ? values.iterator().next() : null;
  }
}
