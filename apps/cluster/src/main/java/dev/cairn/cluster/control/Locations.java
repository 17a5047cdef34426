package dev.cairn.cluster.control;

import static java.util.stream.Collectors.joining;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.cairn.cluster.plan.ClusterState;
import dev.cairn.cluster.plan.Instance;
import dev.cairn.cluster.plan.Observation;
import dev.cairn.cluster.plan.Server;
import dev.cairn.cluster.plan.Step;
import dev.cairn.net.pdapi.ReplicationResponse;
import dev.cairn.tools.io.PdHttpClient;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.tomlj.Toml;
import org.tomlj.TomlTable;

/// Tells PD the name and location of each server, and which labels describe locations. The labels
/// are set online, because a Pod's node is not known before it starts.
///
/// @param location see [Platform#location]
record Locations(
    Topology topology, Function<Server, Map<String, String>> location, PdHttpClient pd) {
  /// From the widest to the narrowest.
  private static final List<String> LEVELS = List.of("region", "dc", "zone", "rack", "host");

  private static final Set<String> UNCHECKED_LABELS = Set.of("name", "engine", "engine_role");
  private static final String LOCATION_LABELS = "location-labels";
  private static final Pattern WORD = Pattern.compile("[^\\[\\]\",\\s]+");

  /// The labels come first, so that PD moves no replica before it knows where the stores are.
  List<Setting> differences(ClusterState cluster) {
    var replication = pd.replication();
    // PD then refuses every label that the administrator has not listed.
    if (replication.strictlyMatchLabel()) {
      return List.of();
    }
    var differences = new ArrayList<Setting>();
    var storeKeys = new HashSet<String>();
    var members = pd.members().members();
    for (var server : topology.servers()) {
      var registered = cluster.find(server).orElse(null);
      if (registered == null || server.isHttp()) {
        continue;
      }
      if (server.isPd()) {
        for (var member : members) {
          if (member.name().equals(server.name()) && member.labels() != null) {
            memberLabels(server, member.labels()).ifPresent(differences::add);
          }
        }
      } else {
        var current = storeLabels(registered.id());
        var wanted = wantedLabels(server);
        // A label cannot end with a hyphen.
        if (!server.name().endsWith("-")) {
          wanted.put("name", server.name());
        }
        wanted.keySet().removeIf(key -> configured(server, "server.labels." + key).isPresent());
        labels(server, "/store/" + registered.id() + "/label", current, wanted)
            .ifPresent(differences::add);
        storeKeys.addAll(current.keySet());
        storeKeys.addAll(wanted.keySet());
      }
    }
    locationLabels(words(replication.locationLabels()), storeKeys).ifPresent(differences::add);
    return differences;
  }

  /// With `strictly-match-label`, PD refuses a store that starts with other labels than the listed
  /// ones.
  List<Finding> refusals(ServerSettings settings, Observation seen) {
    var starting =
        seen.wanted().stream()
            .filter(server ->
                server.isStore() && seen.instance(server).map(Instance::isOutdated).orElse(true))
            .toList();
    if (starting.isEmpty()
        || !replicationValue(
                "strictly-match-label",
                current -> String.valueOf(current.strictlyMatchLabel()),
                settings,
                seen)
            .equals("true")) {
      return List.of();
    }
    var listed =
        replicationValue(LOCATION_LABELS, ReplicationResponse::locationLabels, settings, seen);
    var required = new TreeSet<>(words(listed));
    var refusals = new ArrayList<Finding>();
    for (var store : starting) {
      var keys = labelKeysAtStart(store, seen.cluster());
      keys.removeIf(key -> UNCHECKED_LABELS.contains(key) && !required.contains(key));
      boolean areAllKnown = seen.cluster().isKnown() || !settings.hasData(store);
      if (areAllKnown && !required.isEmpty() && !keys.equals(required)) {
        refusals.add(
            Finding.refusal(
                store,
                "server.labels",
                "%s would not start with the labels %s, because strictly-match-label requires exactly %s; correct server.labels, or turn that setting off"
                    .formatted(store.name(), keys, required)));
      }
    }
    return refusals;
  }

  /// PD's value, unless the topology changes it.
  private String replicationValue(
      String name,
      Function<ReplicationResponse, String> current,
      ServerSettings settings,
      Observation seen) {
    var member = seen.wanted().getFirst();
    var wanted = settings.after(member, "replication." + name);
    return seen.cluster().isKnown() && wanted.equals(settings.before(member, "replication." + name))
        ? current.apply(pd.replication())
        : wanted.orElse("");
  }

  /// PD merges the configured labels into those that it has. An empty value removes one.
  private Set<String> labelKeysAtStart(Server store, ClusterState cluster) {
    var labels = new TreeMap<String, Object>();
    cluster.find(store).ifPresent(known -> labels.putAll(storeLabels(known.id())));
    if (Toml.parse(topology.config(store, store.address().host())).get("server.labels")
        instanceof TomlTable configured) {
      labels.putAll(configured.toMap());
    }
    labels.values().removeIf(""::equals);
    return labels.keySet();
  }

  private Optional<Setting> memberLabels(Server member, Map<String, String> current) {
    var wanted = wantedLabels(member);
    // Otherwise PD would take the member and the stores beside it for two hosts.
    topology.servers().stream()
        .filter(store -> store.address().host().equals(member.address().host()))
        .flatMap(store -> configured(store, "server.labels.host").stream())
        .flatMap(value -> words(value).stream())
        .findFirst()
        .ifPresent(host -> wanted.put("host", host));
    return labels(member, "/members/name/" + member.name() + "/labels", current, wanted);
  }

  private Map<String, String> storeLabels(String id) {
    var labels = new TreeMap<String, String>();
    pd.store(Long.parseLong(id))
        .store()
        .labels()
        .forEach(label -> labels.put(label.key(), label.value()));
    return labels;
  }

  /// A label has no colons, as an IPv6 address has, and begins and ends with a letter or digit.
  private SortedMap<String, String> wantedLabels(Server server) {
    var labels = new TreeMap<>(location.apply(server));
    labels.replaceAll((_, value) ->
        value
            .replaceAll("^:", "0:")
            .replaceAll(":$", ":0")
            .replace(':', '-')
            .replaceAll("[.]$", ""));
    return labels;
  }

  private Optional<Setting> labels(
      Server server, String route, Map<String, String> current, SortedMap<String, String> wanted) {
    if (current.entrySet().containsAll(wanted.entrySet())) {
      return Optional.empty();
    }
    var body = JsonNodeFactory.instance.objectNode();
    wanted.forEach(body::put);
    var text =
        wanted.entrySet().stream()
            .map(label -> label.getKey() + "=" + label.getValue())
            .collect(joining(", "));
    return Optional.of(setting("label " + server.name() + " with " + text, route, body));
  }

  /// A list in the topology is also set online, because an online value overrides PD's
  /// configuration file. Without one, a list with other labels than [#LEVELS] is the
  /// administrator's own, and stays.
  private Optional<Setting> locationLabels(List<String> current, Set<String> storeKeys) {
    if (storeKeys.isEmpty()) {
      return Optional.empty();
    }
    var derived =
        LEVELS.stream().filter(current::contains).toList().equals(current)
            ? LEVELS.stream()
                .filter(key -> current.contains(key) || storeKeys.contains(key))
                .toList()
            : current;
    var wanted =
        topology.servers().stream()
            .filter(Server::isPd)
            .flatMap(member -> configured(member, "replication." + LOCATION_LABELS).stream())
            .findFirst()
            .map(Locations::words)
            .orElse(derived);
    if (wanted.equals(current)) {
      return Optional.empty();
    }
    var value = String.join(",", wanted);
    return Optional.of(
        setting(
            "set %s to '%s'".formatted(LOCATION_LABELS, value),
            ReplicationResponse.ROUTE,
            JsonNodeFactory.instance.objectNode().put(LOCATION_LABELS, value)));
  }

  private Setting setting(String text, String route, JsonNode body) {
    return new Setting(new Step.Configure(text, false), () -> pd.send("POST", route, body));
  }

  private Optional<String> configured(Server server, String key) {
    return Optional.ofNullable(topology.settings().getOrDefault(server, Map.of()).get(key));
  }

  /// The items of a TOML array, or of a list with commas.
  private static List<String> words(String list) {
    return WORD.matcher(list).results().map(word -> word.group()).toList();
  }
}
