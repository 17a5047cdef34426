package dev.cairn.pd.http;

import static dev.cairn.pd.http.HttpApi.API;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.TextNode;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.server.ServerBuilder;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.cairn.pd.cluster.PeerMove;
import dev.cairn.pd.cluster.Store;
import dev.cairn.pd.cluster.StoreChange;
import dev.cairn.pd.cluster.StoreEvent;
import dev.cairn.pd.cluster.StoreLimits;
import dev.cairn.pd.cluster.StoreMeta;
import dev.cairn.pd.cluster.StoreTuning;
import dev.cairn.pd.driver.Driver;
import dev.cairn.pd.http.HttpApi.Answer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Routes for stores:
///
/// ```
/// GET    /stores [?state=0|1|2]          all but tombstones, or those in that state
/// GET    /stores/check ?state=Up         by state name
/// GET    /store/{id}
/// DELETE /store/{id} [?force]            sets it Offline; with force, its data counts as lost
/// POST   /store/{id}/state ?state=Up     cancels the removal (Offline: as DELETE)
/// POST   /store/{id}/label [?force]      {"zone": "a"}; with force, replaces all labels
/// DELETE /store/{id}/label               "zone"
/// POST   /store/{id}/weight              {"leader": 1, "region": 2}
/// POST   /store/{id}/limit               {"rate": 15, "type": "add-peer"}; no type: both
/// POST   /stores/limit                   the same for all, or those with {"labels": {"disk": "hdd"}}
/// GET    /stores/limit
/// DELETE /stores/remove-tombstone
/// ```
///
/// With `?ttlSecond=`, a limit is temporary. Thread-safe.
final class StoreApi {
  /// Upstream's label syntax, so that labels are portable.
  private static final Pattern LABEL_KEY =
      Pattern.compile("[$]?[A-Za-z0-9]([-A-Za-z0-9_./]*[A-Za-z0-9])?");

  private static final Pattern LABEL_VALUE =
      Pattern.compile("([A-Za-z0-9]([-A-Za-z0-9_./]*[A-Za-z0-9])?)?");

  private final ObjectMapper json = new ObjectMapper();
  private final HttpApi http;
  private final Driver driver;
  private final Shapes shapes;

  StoreApi(HttpApi http, Driver driver, Shapes shapes) {
    this.http = http;
    this.driver = driver;
    this.shapes = shapes;
  }

  void routes(ServerBuilder server) {
    http.get(server, API + "/stores", this::stores);
    http.get(server, API + "/stores/check", this::storesByName);
    http.get(server, API + "/stores/limit", _ -> limits());
    http.get(server, API + "/store/{id}", this::store);
    http.change(server, HttpMethod.DELETE, API + "/store/{id}", (context, _) -> remove(context));
    http.change(
        server, HttpMethod.POST, API + "/store/{id}/state", (context, _) -> setState(context));
    http.change(server, HttpMethod.POST, API + "/store/{id}/label", this::label);
    http.change(server, HttpMethod.DELETE, API + "/store/{id}/label", this::dropLabel);
    http.change(server, HttpMethod.POST, API + "/store/{id}/weight", this::weigh);
    http.change(server, HttpMethod.POST, API + "/store/{id}/limit", this::limit);
    http.change(server, HttpMethod.POST, API + "/stores/limit", this::limitAll);
    http.change(server, HttpMethod.DELETE, API + "/stores/remove-tombstone", (_, _) -> purge());
  }

  // Queries

  private Answer stores(ServiceRequestContext context) {
    var wanted = context.queryParams().getAll("state");
    if (wanted.isEmpty()) {
      return list(store -> store.condition() != Store.Condition.TOMBSTONE);
    }
    return list(store -> wanted.contains(stateNumber(store.meta().state())));
  }

  private static String stateNumber(StoreMeta.State state) {
    return switch (state) {
      case PREPARING, UP -> "0";
      case OFFLINE -> "1";
      case TOMBSTONE -> "2";
    };
  }

  private Answer storesByName(ServiceRequestContext context) {
    var wanted = EnumSet.noneOf(Store.Condition.class);
    for (var name : context.queryParams().getAll("state")) {
      wanted.add(condition(name));
    }
    return list(store -> wanted.contains(store.condition()));
  }

  private static Store.Condition condition(String name) {
    for (var condition : Store.Condition.values()) {
      if (condition.label().equalsIgnoreCase(name)) {
        return condition;
      }
    }
    var names =
        Arrays.stream(Store.Condition.values())
            .map(Store.Condition::label)
            .collect(Collectors.joining(", "));
    throw new IllegalArgumentException("unknown state '" + name + "'; must be one of " + names);
  }

  private Answer list(Predicate<Store> which) {
    return HttpApi.ok(shapes.stores(driver.stores().stream().filter(which).toList()));
  }

  private Answer store(ServiceRequestContext context) {
    long id = HttpApi.number(context, "id");
    var store = driver.store(id);
    if (store != null) {
      return HttpApi.ok(shapes.store(store));
    }
    boolean purged = driver.withCluster(cluster -> cluster.stores().isPurged(id));
    return HttpApi.problem(
        HttpStatus.NOT_FOUND,
        new StoreChange.Unknown(id).message() + (purged ? ": removed (tombstone)" : ""));
  }

  private Answer limits() {
    var out = JsonNodeFactory.instance.objectNode();
    for (Store store : driver.stores()) {
      if (store.condition() != Store.Condition.TOMBSTONE) {
        var one = out.putObject(Long.toString(store.id()));
        for (PeerMove move : PeerMove.values()) {
          one.set(move.text(), Shapes.number(store.tuning().limit(move)));
        }
      }
    }
    return HttpApi.ok(out);
  }

  // Updates

  private static Answer said(String message) {
    return HttpApi.ok(TextNode.valueOf(message));
  }

  private static Answer answer(StoreChange outcome, String done) {
    return switch (outcome) {
      case StoreChange.Done _ -> said(done);
      case StoreChange.Unknown unknown -> HttpApi.problem(HttpStatus.NOT_FOUND, unknown.message());
      case StoreChange.Removed removed -> HttpApi.problem(HttpStatus.GONE, removed.message());
      case StoreChange.Refused refused ->
          HttpApi.problem(HttpStatus.BAD_REQUEST, refused.message());
    };
  }

  private Answer remove(ServiceRequestContext context) {
    boolean force = context.queryParams().contains("force");
    return answer(remove(HttpApi.number(context, "id"), force), "The store is set as Offline.");
  }

  private StoreChange remove(long id, boolean force) {
    return driver.withCluster(cluster -> cluster.removeStore(id, force));
  }

  private Answer setState(ServiceRequestContext context) {
    long id = HttpApi.number(context, "id");
    var state = context.queryParams().get("state", "");
    var outcome =
        switch (state.toLowerCase(Locale.ROOT)) {
          case "up" -> driver.withCluster(cluster -> cluster.stores().change(id, StoreEvent.KEPT));
          case "offline" -> remove(id, false);
          default ->
              throw new IllegalArgumentException(
                  "invalid state '" + state + "': it must be Up or Offline");
        };
    return answer(outcome, "The store's state is updated.");
  }

  private Answer label(ServiceRequestContext context, String form) {
    long id = HttpApi.number(context, "id");
    boolean replace = context.queryParams().contains("force");
    var labels = new ArrayList<StoreMeta.Label>();
    parse(form)
        .properties()
        .forEach(one -> {
          var value = one.getValue().asText();
          checkLabelKey(one.getKey());
          if (!LABEL_VALUE.matcher(value).matches()) {
            throw new IllegalArgumentException(
                "invalid label value '"
                    + value
                    + "': use letters, digits and -_./, starting and ending with a letter or digit");
          }
          labels.add(new StoreMeta.Label(one.getKey(), value));
        });
    return answer(
        driver.withCluster(cluster -> cluster.stores().label(id, labels, replace)),
        "The store's label is updated.");
  }

  private Answer dropLabel(ServiceRequestContext context, String form) {
    long id = HttpApi.number(context, "id");
    var key = parse(form).asText();
    checkLabelKey(key);
    var outcome =
        driver.withCluster(cluster -> {
          var store = cluster.stores().get(id);
          List<StoreMeta.Label> others =
              store == null
                  ? List.of()
                  : store.meta().labels().stream()
                      .filter(label -> !label.key().equals(key))
                      .toList();
          return cluster.stores().label(id, others, true);
        });
    return answer(outcome, "The label " + key + " is deleted for store " + id + ".");
  }

  private static void checkLabelKey(String key) {
    if (!LABEL_KEY.matcher(key).matches()) {
      throw new IllegalArgumentException(
          "invalid label key '"
              + key
              + "': use letters, digits and -_./, starting and ending with a letter or digit");
    }
  }

  private Answer weigh(ServiceRequestContext context, String form) {
    var weights = parse(form);
    double leader = number(weights, "leader", "leader weight unset");
    double region = number(weights, "region", "region weight unset");
    return tune(
        context, tuning -> tuning.withWeights(leader, region), "The store's weight is updated.");
  }

  private Answer limit(ServiceRequestContext context, String form) {
    var limit = parse(form);
    double rate = rate(limit);
    var moves = moves(limit);
    long id = HttpApi.number(context, "id");
    var time = HttpApi.ttl(context);
    if (time != null && driver.store(id) != null) {
      limitForNow(id, moves, rate, time);
      return said("The store's limit is updated.");
    }
    return tune(context, withLimits(moves, rate), "The store's limit is updated.");
  }

  private static UnaryOperator<StoreTuning> withLimits(Set<PeerMove> moves, double rate) {
    return tuning -> {
      var next = tuning;
      for (PeerMove move : moves) {
        next = next.withLimit(move, rate);
      }
      return next;
    };
  }

  private void limitForNow(long store, Set<PeerMove> moves, double rate, Duration time) {
    driver.withCluster(cluster -> {
      moves.forEach(move -> cluster.stores().limits().limitForNow(store, move, rate, time));
      return moves;
    });
  }

  private Answer tune(
      ServiceRequestContext context, UnaryOperator<StoreTuning> change, String done) {
    long id = HttpApi.number(context, "id");
    return answer(driver.withCluster(cluster -> cluster.stores().tune(id, change)), done);
  }

  private Answer limitAll(ServiceRequestContext context, String form) {
    var limit = parse(form);
    double rate = rate(limit);
    var moves = moves(limit);
    var labels = limit.path("labels");
    var time = HttpApi.ttl(context);
    if (time != null) {
      if (!labels.isEmpty()) {
        throw new IllegalArgumentException("labels cannot be combined with ttlSecond");
      }
      limitForNow(StoreLimits.ALL, moves, rate, time);
    } else if (labels.isEmpty()) {
      driver.withCluster(cluster -> {
        moves.forEach(move -> cluster.stores().limits().limitAll(move, rate));
        return moves;
      });
    } else {
      limitLabelled(labels, withLimits(moves, rate));
    }
    return said("Set store limit successfully.");
  }

  /// Updates the stores that have at least one of the labels.
  private void limitLabelled(JsonNode labels, UnaryOperator<StoreTuning> change) {
    driver.withCluster(cluster -> {
      var stores = cluster.stores();
      for (Store store : stores.all()) {
        if (store.meta().labels().stream()
            .anyMatch(label -> labels.path(label.key()).asText("").equals(label.value()))) {
          stores.tune(store.id(), change);
        }
      }
      return stores;
    });
  }

  private Answer purge() {
    var left = driver.withCluster(cluster -> cluster.purgeTombstones());
    return left.isEmpty()
        ? said("Remove tombstone successfully.")
        : HttpApi.problem(
            HttpStatus.INTERNAL_SERVER_ERROR,
            "failed stores: "
                + left.stream().map(String::valueOf).collect(Collectors.joining(", "))
                + " (Regions still have replicas there; try again once PD has replaced them)");
  }

  // Request bodies

  private JsonNode parse(String form) {
    try {
      return json.readTree(form);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException("the body must be JSON: " + e.getOriginalMessage(), e);
    }
  }

  private static double number(JsonNode form, String name, String missing) {
    var value = form.path(name);
    if (value.isMissingNode()) {
      throw new IllegalArgumentException(missing);
    }
    if (!value.isNumber()) {
      throw new IllegalArgumentException(name + " must be a number, not " + value);
    }
    return value.asDouble();
  }

  private static double rate(JsonNode form) {
    double rate = number(form, "rate", "rate unset");
    if (!(rate > 0)) {
      throw new IllegalArgumentException("invalid rate which should be larger than 0");
    }
    return rate;
  }

  private static Set<PeerMove> moves(JsonNode form) {
    var type = form.path("type").asText("");
    if (type.isEmpty()) {
      return EnumSet.allOf(PeerMove.class);
    }
    for (PeerMove move : PeerMove.values()) {
      if (move.text().equals(type)) {
        return EnumSet.of(move);
      }
    }
    throw new IllegalArgumentException(
        "unknown type '" + type + "'; must be one of add-peer, remove-peer");
  }
}
