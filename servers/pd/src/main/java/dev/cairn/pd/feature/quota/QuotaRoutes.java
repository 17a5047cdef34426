package dev.cairn.pd.feature.quota;

import com.fasterxml.jackson.databind.JsonNode;
import com.linecorp.armeria.common.HttpStatus;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.net.pdapi.QuotaResponse;
import dev.cairn.pd.api.http.HttpApi;
import dev.cairn.pd.api.http.HttpApi.JsonResponse;
import dev.cairn.pd.api.http.JsonRouter;
import dev.cairn.pd.feature.function.FunctionCatalog;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import dev.cairn.pd.service.keyspace.KeyspaceException;
import dev.cairn.pd.service.keyspace.KeyspaceManager;
import java.util.ArrayList;
import java.util.HashMap;
import kvproto.cairnpb.Tenant;

/// Routes for the quotas that stores enforce. Thread-safe.
///
/// ```
/// GET  /quotas
/// POST /quotas          {"name" or "keyspace": "shop", "ru_per_sec": 1000}
/// POST /quotas/delete   {"name" or "keyspace": "shop"}
/// ```
///
/// `"function"` limits the calls of one function, alone or together with `"name"`.
record QuotaRoutes(ResourceControl control, KeyspaceManager keyspaces, PlacementDriver driver) {
  void register(JsonRouter router) {
    router.get("/quotas", _ -> list());
    router.post("/quotas", (_, body) -> set(body));
    router.post("/quotas/delete", (_, body) -> delete(body));
  }

  private JsonResponse list() {
    var names = new HashMap<Integer, String>();
    keyspaces.listFrom(0).forEach(keyspace -> names.put(keyspace.getId(), keyspace.getName()));
    var out = new ArrayList<QuotaResponse>();
    for (var quota : TenantQuota.decode(control.etcd().list(TenantQuota.DIRECTORY))) {
      var tenant = quota.tenant();
      var usage = control.quotas().usage(tenant);
      var keyspace = names.getOrDefault(tenant.getKeyspace(), "id " + tenant.getKeyspace());
      out.add(
          new QuotaResponse(
              tenant.hasName() ? tenant.getName() : null,
              tenant.hasKeyspace() ? keyspace : null,
              tenant.getFunction(),
              quota.unitsPerSecond(),
              usage.getUnitsPerSecond(),
              usage.getThrottled()));
    }
    return HttpApi.ok(out);
  }

  private JsonResponse set(JsonNode body) {
    var tenant = tenant(body);
    boolean lacksKeyspaces =
        driver.stores().stream()
            .anyMatch(store -> {
              var format = driver.reportedFormat(store.id());
              return format != null && format != RawFormat.V2;
            });
    if (tenant.hasKeyspace() && lacksKeyspaces) {
      throw new IllegalArgumentException("a quota for a keyspace needs storage.api-version = 2");
    }
    TenantQuota.parse(TenantQuota.id(tenant), body.path("ru_per_sec").asText())
        .save(control.etcd());
    return HttpApi.ok(
        "The quota is set."
            + (tenant.hasName()
                ? " It applies to clients that present a certificate with this name."
                : ""));
  }

  private JsonResponse delete(JsonNode body) {
    return TenantQuota.delete(control.etcd(), tenant(body))
        ? HttpApi.ok("The quota is deleted.")
        : HttpApi.error(HttpStatus.NOT_FOUND, "there is no such quota");
  }

  private static Tenant functionTenant(JsonNode body) {
    var tenant = Tenant.newBuilder().setFunction(body.path("function").asText());
    if (!tenant.getFunction().matches(FunctionCatalog.NAME) || body.path("keyspace").isTextual()) {
      throw new IllegalArgumentException(
          "a quota for a function needs its valid name, and takes a certificate name but no keyspace");
    }
    return body.path("name").isTextual()
        ? tenant.setName(body.path("name").asText()).build()
        : tenant.build();
  }

  private Tenant tenant(JsonNode body) {
    if (body.path("function").isTextual()) {
      return functionTenant(body);
    }
    if (body.path("name").isTextual() == body.path("keyspace").isTextual()) {
      throw new IllegalArgumentException("give either a certificate name or a keyspace");
    }
    if (body.path("name").isTextual()) {
      return Tenant.newBuilder().setName(body.path("name").asText()).build();
    }
    try {
      return Tenant.newBuilder()
          .setKeyspace(keyspaces.get(body.path("keyspace").asText()).getId())
          .build();
    } catch (KeyspaceException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }
}
