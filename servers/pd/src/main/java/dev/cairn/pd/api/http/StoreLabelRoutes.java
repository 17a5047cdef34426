package dev.cairn.pd.api.http;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.cairn.pd.api.http.HttpApi.JsonResponse;
import dev.cairn.pd.cluster.StoreInfo;
import dev.cairn.pd.cluster.StoreMeta;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import java.util.HashSet;
import java.util.Locale;
import java.util.function.Predicate;

/// Routes that query the labels of all stores, without regard to case. Thread-safe.
///
/// ```
/// GET /labels                            the distinct labels
/// GET /labels/stores ?name=zone&value=a  the stores with a label that matches both expressions
/// ```
record StoreLabelRoutes(PlacementDriver driver, ApiJson apiJson) {
  void register(JsonRouter router) {
    router.get("/labels", _ -> labels());
    router.get("/labels/stores", this::stores);
  }

  private JsonResponse labels() {
    var out = JsonNodeFactory.instance.arrayNode();
    var seen = new HashSet<String>();
    for (StoreInfo store : driver.stores()) {
      for (var label : store.meta().labels()) {
        if (seen.add((label.key() + "=" + label.value()).toLowerCase(Locale.ROOT))) {
          out.addObject().put("key", label.key()).put("value", label.value());
        }
      }
    }
    return HttpApi.ok(out);
  }

  private JsonResponse stores(ServiceRequestContext context) {
    var name = NamePattern.compile("(?i)" + context.queryParams().get("name", ""));
    var value = NamePattern.compile("(?i)" + context.queryParams().get("value", ""));
    Predicate<StoreMeta.Label> matches =
        label -> name.test(label.key()) && value.test(label.value());
    return HttpApi.ok(
        apiJson.stores(
            driver.stores().stream()
                .filter(store -> store.meta().labels().stream().anyMatch(matches))
                .toList()));
  }
}
