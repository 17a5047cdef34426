package dev.cairn.it.control;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;

/// The objects of a [FakeApiServer], by resource (such as `pods`) and name. It has resource
/// versions, generations, the defaults of the custom resource, graceful deletion of Pods, and
/// disruption budgets. It validates nothing and has no field ownership. Thread-safe.
final class FakeApiObjects {
  private static final String PODS = "pods";
  private static final String CLUSTERS = "cairnclusters";

  private final Map<String, SortedMap<String, ObjectNode>> objects = new HashMap<>();
  private final List<Watcher> watchers = new ArrayList<>();
  private final JsonNode clusterSchema;
  private long version;

  /// A request that ends with this HTTP status.
  static final class Refusal extends RuntimeException {
    private static final long serialVersionUID = 1;
    final int status;

    Refusal(int status, String message) {
      super(message);
      this.status = status;
    }
  }

  private record Watcher(String resource, Consumer<JsonNode> events) {}

  FakeApiObjects(JsonNode clusterSchema) {
    this.clusterSchema = clusterSchema;
  }

  synchronized ObjectNode get(String resource, String name) {
    var object = all(resource).get(name);
    if (object == null) {
      throw new Refusal(404, resource + " " + name + " not found");
    }
    return object.deepCopy();
  }

  /// @param selector terms of the forms `key`, `!key` and `key=value`, separated by commas
  synchronized ObjectNode list(String resource, String selector) {
    var list = JsonNodeFactory.instance.objectNode();
    list.putObject("metadata").put("resourceVersion", "" + version);
    list.putArray("items").addAll(select(resource, selector));
    return list;
  }

  /// Reports the objects that have changed since a resource version, and then every change.
  synchronized void watch(String resource, long since, Consumer<JsonNode> events) {
    all(resource).values().stream()
        .filter(object -> object.at("/metadata/resourceVersion").asLong() > since)
        .forEach(object -> events.accept(event("ADDED", object)));
    watchers.add(new Watcher(resource, events));
  }

  synchronized ObjectNode create(String resource, ObjectNode object) {
    var metadata = object.withObjectProperty("metadata");
    var uid = UUID.randomUUID().toString();
    if (!metadata.has("name")) {
      metadata.put("name", metadata.path("generateName").asText() + uid.substring(0, 5));
    }
    if (all(resource).containsKey(name(object))) {
      throw new Refusal(409, resource + " " + name(object) + " already exists");
    }
    metadata.put("uid", uid).put("namespace", KubernetesApi.NAMESPACE).put("generation", 0);
    if (resource.equals(PODS)) {
      object.putObject("status").put("phase", "Pending");
    }
    return store(resource, object);
  }

  synchronized ObjectNode update(String resource, ObjectNode object) {
    checkVersion(get(resource, name(object)), object);
    return store(resource, object);
  }

  /// A JSON merge patch.
  synchronized ObjectNode merge(String resource, String name, ObjectNode patch) {
    var object = get(resource, name);
    checkVersion(object, patch);
    mergeInto(object, patch);
    return store(resource, object);
  }

  /// Server-side apply by an object's only manager: it replaces the top-level fields that it has.
  synchronized ObjectNode apply(String resource, ObjectNode applied) {
    if (!all(resource).containsKey(name(applied))) {
      return create(resource, applied);
    }
    var object = get(resource, name(applied));
    mergeInto(object.withObjectProperty("metadata"), applied.remove("metadata"));
    return store(resource, object.setAll(applied));
  }

  /// A Pod on a node is only marked, until its kubelet deletes it without a grace period.
  synchronized ObjectNode delete(String resource, String name, boolean isGraceful) {
    var object = get(resource, name);
    if (isGraceful && resource.equals(PODS) && object.path("spec").has("nodeName")) {
      var now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
      object.withObjectProperty("metadata").put("deletionTimestamp", now.toString());
      return store(resource, object);
    }
    all(resource).remove(name);
    publish(resource, event("DELETED", object));
    return object;
  }

  synchronized ObjectNode bind(String pod, String node) {
    var object = get(PODS, pod);
    object.withObjectProperty("spec").put("nodeName", node);
    return store(PODS, object);
  }

  /// Deletes the Pod unless that leaves too few ready Pods for one of its budgets.
  synchronized ObjectNode evict(String pod) {
    var evicted = get(PODS, pod);
    for (var budget : all("poddisruptionbudgets").values()) {
      var terms =
          budget
              .at("/spec/selector/matchLabels")
              .propertyStream()
              .map(label -> label.getKey() + "=" + label.getValue().asText());
      var covered = select(PODS, String.join(",", terms.toList()));
      long left =
          covered.stream().filter(other -> !other.equals(evicted) && isReady(other)).count();
      if (covered.contains(evicted) && left < budget.at("/spec/minAvailable").asInt()) {
        throw new Refusal(429, "the eviction would violate the budget " + name(budget));
      }
    }
    return delete(PODS, pod, true);
  }

  private static boolean isReady(JsonNode pod) {
    return !pod.path("metadata").has("deletionTimestamp")
        && pod.at("/status/conditions/0/status").asText().equals("True");
  }

  private ObjectNode store(String resource, ObjectNode object) {
    if (resource.equals(CLUSTERS)) {
      fillDefaults(object, clusterSchema);
    }
    var old = all(resource).get(name(object));
    if (object.equals(old)) {
      return object;
    }
    var metadata = object.withObjectProperty("metadata");
    if (old == null || !old.path("spec").equals(object.path("spec"))) {
      metadata.put("generation", metadata.path("generation").asInt() + 1);
    }
    version++;
    metadata.put("resourceVersion", "" + version);
    all(resource).put(name(object), object);
    publish(resource, event(old == null ? "ADDED" : "MODIFIED", object));
    return object;
  }

  private void publish(String resource, JsonNode event) {
    watchers.stream()
        .filter(watcher -> watcher.resource.equals(resource))
        .forEach(watcher -> watcher.events.accept(event));
  }

  private SortedMap<String, ObjectNode> all(String resource) {
    return objects.computeIfAbsent(resource, _ -> new TreeMap<>());
  }

  private List<ObjectNode> select(String resource, String selector) {
    return all(resource).values().stream()
        .filter(object ->
            Arrays.stream(selector.split(",", -1))
                .allMatch(term -> term.isEmpty() || matches(object.at("/metadata/labels"), term)))
        .toList();
  }

  private static boolean matches(JsonNode labels, String term) {
    if (term.startsWith("!")) {
      return !labels.has(term.substring(1));
    }
    var parts = term.split("=", 2);
    return labels.has(parts[0])
        && (parts.length == 1 || labels.path(parts[0]).asText().equals(parts[1]));
  }

  private static void checkVersion(JsonNode stored, JsonNode change) {
    var expected = change.at("/metadata/resourceVersion");
    if (expected.isTextual() && !expected.equals(stored.at("/metadata/resourceVersion"))) {
      throw new Refusal(409, name(stored) + " has been modified");
    }
  }

  static void mergeInto(ObjectNode target, JsonNode patch) {
    patch.forEachEntry((key, value) -> {
      if (value.isNull()) {
        target.remove(key);
      } else if (value.isObject()) {
        mergeInto(target.withObjectProperty(key), value);
      } else {
        target.set(key, value);
      }
    });
  }

  private static void fillDefaults(ObjectNode object, JsonNode schema) {
    schema
        .path("properties")
        .forEachEntry((key, property) -> {
          if (!object.has(key) && property.has("default")) {
            object.set(key, property.path("default").deepCopy());
          }
          if (object.path(key) instanceof ObjectNode child) {
            fillDefaults(child, property);
          }
        });
  }

  private static JsonNode event(String type, JsonNode object) {
    return JsonNodeFactory.instance.objectNode().put("type", type).set("object", object);
  }

  private static String name(JsonNode object) {
    return object.at("/metadata/name").asText();
  }
}
