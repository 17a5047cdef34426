package dev.cairn.dashboard;

import dev.cairn.dashboard.StoreStates.StoreState;
import dev.cairn.pd.cluster.StoreInfo;
import dev.cairn.pd.metadata.member.Member;
import dev.cairn.pd.metadata.member.Membership;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The PD members and the stores, with their health and readiness.
///
/// @param scheme of the members' URLs
record TopologyView(
    LeaderState leader,
    Membership membership,
    String scheme,
    StoreStates stores,
    RegionCensusCache census,
    ReadinessCache readiness)
    implements DashboardView {

  record Topology(List<Pd> pds, List<String> locationLabels, List<StoreJson> stores) {}

  /// @param url null until the member has reported one
  /// @param healthy whether it responds to the leader and does not say that it is not ready
  /// @param voter false while it joins
  record Pd(
      String name,
      String id,
      @Nullable String url,
      boolean leader,
      boolean voter,
      boolean healthy,
      NodeReadiness readiness) {}

  @Override
  public Topology answer(ViewRequest request) {
    var members = membership.allMembers();
    var states = stores.all();
    var addresses = new HashSet<String>();
    Stream.concat(members.stream().map(this::endpoint), states.stream().map(TopologyView::endpoint))
        .forEach(endpoint -> {
          if (endpoint instanceof StatusEndpoint.At(var address)) {
            addresses.add(address);
          }
        });
    var results = readiness.read(addresses);
    Function<StatusEndpoint, NodeReadiness> readinessAt =
        endpoint ->
            switch (endpoint) {
              case StatusEndpoint.At(var address) ->
                  Objects.requireNonNull(results.get(address)).shownTo(request);
              case StatusEndpoint.Unreachable(var reason) -> NodeReadiness.unknown(reason);
            };
    var regions = census.get();
    boolean areLeadersMissing = results.values().stream().anyMatch(node -> node.leaderless() > 0);
    return new Topology(
        members.stream()
            .sorted(Comparator.comparing(Member::name))
            .map(member -> pd(member, readinessAt.apply(endpoint(member))))
            .toList(),
        leader.driver().inspect(scheduling -> scheduling.settings().replication().locationLabels()),
        states.stream()
            .map(store ->
                StoreJson.of(
                    store,
                    readinessAt.apply(endpoint(store)),
                    regions.leadersOn(store.info().id()),
                    areLeadersMissing))
            .toList());
  }

  private Pd pd(Member member, NodeReadiness ready) {
    return new Pd(
        member.name(),
        Long.toUnsignedString(member.id()),
        url(member),
        member.id() == membership.self().id(),
        membership.voters().stream().anyMatch(voter -> voter.id() == member.id()),
        leader.isAlive().test(member) && !Objects.equals(ready.ready(), false),
        ready);
  }

  private @Nullable String url(Member member) {
    return MemberOrigins.of(member, scheme).orElse(null);
  }

  private StatusEndpoint endpoint(Member member) {
    return StatusEndpoint.ofOrigin(url(member));
  }

  /// Another store may have taken over the address of a removed one.
  private static StatusEndpoint endpoint(StoreState store) {
    return store.info().condition() == StoreInfo.Condition.TOMBSTONE
        ? new StatusEndpoint.Unreachable("the store was removed")
        : StatusEndpoint.of(store.info().meta());
  }
}
