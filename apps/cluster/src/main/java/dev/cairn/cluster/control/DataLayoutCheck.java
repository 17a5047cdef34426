package dev.cairn.cluster.control;

import dev.cairn.cluster.plan.Instance;
import dev.cairn.cluster.plan.Observation;
import dev.cairn.cluster.plan.Server;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/// Finds the valid settings with which a store would not start, because of the existing data.
record DataLayoutCheck(ServerSettings settings, Observation seen) {
  private static final String API_VERSION = "storage.api-version";
  private static final String TTL = "storage.enable-ttl";
  private static final String RAFT_LOG = "raft-engine.dir";

  private record Format(String apiVersion, String hasTtl) {
    static Format of(Server store, BiFunction<Server, String, Optional<String>> values) {
      return new Format(
          values.apply(store, API_VERSION).orElse("1"), values.apply(store, TTL).orElse("false"));
    }

    String text() {
      return "api-version = " + apiVersion + " and enable-ttl = " + hasTtl;
    }
  }

  List<Finding> run() {
    var stores = seen.wanted().stream().filter(Server::isStore).toList();
    var existing = existingFormats();
    var findings = new ArrayList<Finding>();
    for (var store : stores) {
      checkFormat(store, existing).ifPresent(findings::add);
    }
    if (findings.isEmpty()) {
      stores.forEach(store -> checkSameFormat(store, stores.getFirst()).ifPresent(findings::add));
    }
    stores.forEach(store -> checkRaftLog(store).ifPresent(findings::add));
    return findings;
  }

  /// A store that is not ready may have been given a wrong format, so it counts only if none is.
  private List<Format> existingFormats() {
    var all =
        seen.instances().stream()
            .map(Instance::server)
            .filter(server -> server.isStore() && settings.hasData(server))
            .toList();
    var ready = all.stream().filter(this::isReady).toList();
    return (ready.isEmpty() ? all : ready)
        .stream().map(store -> Format.of(store, settings::before)).toList();
  }

  private Optional<Finding> checkFormat(Server store, List<Format> existing) {
    return existing.isEmpty() || existing.contains(Format.of(store, settings::after))
        ? Optional.empty()
        : Optional.of(
            mismatch(
                store,
                "the cluster's data",
                existing.getFirst(),
                "set those values, or load the data into a new cluster"));
  }

  private Optional<Finding> checkSameFormat(Server store, Server first) {
    var format = Format.of(first, settings::after);
    return format.equals(Format.of(store, settings::after))
        ? Optional.empty()
        : Optional.of(
            mismatch(
                store, first.name(), format, "give all stores and edge nodes the same values"));
  }

  private Finding mismatch(Server store, String other, Format needed, String remedy) {
    var wanted = Format.of(store, settings::after);
    return Finding.refusal(
        store,
        wanted.apiVersion.equals(needed.apiVersion) ? TTL : API_VERSION,
        "%s would not start with %s in [storage], because %s has %s; %s"
            .formatted(store.name(), wanted.text(), other, needed.text(), remedy));
  }

  /// The log of a store that is down may have been moved by hand.
  private Optional<Finding> checkRaftLog(Server store) {
    var before = raftLog(store, settings.before(store, RAFT_LOG).orElse(""));
    var after = raftLog(store, settings.after(store, RAFT_LOG).orElse(""));
    return before.equals(after) || !settings.hasData(store) || !isReady(store)
        ? Optional.empty()
        : Optional.of(
            Finding.refusal(
                store,
                RAFT_LOG,
                "%s would not start, because its Raft log is in %s and not in %s; restore %s, which can change only for a new store or a stopped one whose log you have moved"
                    .formatted(store.name(), before, after, RAFT_LOG)));
  }

  private static String raftLog(Server store, String setting) {
    return (setting.isEmpty() ? store.dataDir() + "/raft" : setting).replaceAll("/+(?=/|$)", "");
  }

  private boolean isReady(Server store) {
    return seen.problem(store).isEmpty();
  }
}
