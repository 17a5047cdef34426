package dev.cairn.pd.api.http;

import static com.google.common.base.Preconditions.checkArgument;
import static dev.cairn.pd.api.http.HttpApi.pathParam;

import com.fasterxml.jackson.databind.JsonNode;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.cairn.base.format.RollingUpgrade;
import dev.cairn.pd.api.http.HttpApi.JsonResponse;
import dev.cairn.pd.metadata.format.FormatCoordinator;
import dev.cairn.pd.metadata.format.FormatRefusedException;
import dev.cairn.pd.metadata.membership.MembershipException;
import dev.cairn.pd.metadata.membership.MembershipService;
import java.util.TreeMap;
import java.util.function.BiFunction;

/// Routes for PD's members and leader. Tools print the response texts.
///
/// @param formats rejects a joining member whose binary is too old
record MemberRoutes(
    MembershipService membershipService, ApiJson apiJson, FormatCoordinator formats) {
  void register(JsonRouter router) {
    router.get("/members", _ -> HttpApi.ok(apiJson.members()));
    router.get("/leader", _ -> HttpApi.ok(apiJson.leader()));
    router.get("/health", _ -> HttpApi.ok(apiJson.health(membershipService::isAlive)));
    router.post("/members", withErrorMapping((_, body) -> join(body)));
    router.post("/members/name/{name}", withErrorMapping(this::setLeaderPriority));
    router.post("/members/name/{name}/labels", withErrorMapping(this::setLabels));
    router.delete(
        "/members/name/{name}", ctx -> withErrorMapping(this::removeByName).apply(ctx, null));
    router.delete("/members/id/{id}", ctx -> withErrorMapping(this::removeById).apply(ctx, null));
    router.post("/leader/resign", withErrorMapping((_, _) -> resign()));
    router.post("/leader/transfer/{name}", withErrorMapping(this::transfer));
  }

  private static BiFunction<ServiceRequestContext, JsonNode, JsonResponse> withErrorMapping(
      BiFunction<ServiceRequestContext, JsonNode, JsonResponse> handler) {
    return (context, body) -> {
      try {
        return handler.apply(context, body);
      } catch (FormatRefusedException e) {
        return HttpApi.error(HttpStatus.CONFLICT, String.valueOf(e.getMessage()));
      } catch (MembershipException e) {
        boolean unknown = e.reason() == MembershipException.Reason.NOT_FOUND;
        return HttpApi.error(
            unknown ? HttpStatus.NOT_FOUND : HttpStatus.CONFLICT, String.valueOf(e.getMessage()));
      }
    };
  }

  /// Called by `cairn pd --join`.
  private JsonResponse join(JsonNode body) {
    var peerUrls = JoinJson.strings(body.path("peer-urls"));
    var name = body.path("name").asText();
    if (RollingUpgrade.isTooOld(JoinJson.formatLevel(body))) {
      return HttpApi.error(HttpStatus.CONFLICT, RollingUpgrade.refusal("PD '" + name + "'"));
    }
    var joinState =
        formats.admitMember(
            name, JoinJson.formatLevel(body), () -> membershipService.join(name, peerUrls));
    return HttpApi.ok(JoinJson.write(joinState, formats.levels().required()));
  }

  private JsonResponse setLeaderPriority(ServiceRequestContext context, JsonNode body) {
    var priority = body.path("leader-priority");
    checkArgument(priority.isInt(), "leader-priority must be an integer");
    membershipService.setLeaderPriority(pathParam(context, "name"), priority.asInt());
    return HttpApi.ok("success");
  }

  /// Replaces all labels of the member. A label with an empty value is left out.
  private JsonResponse setLabels(ServiceRequestContext context, JsonNode body) {
    if (!body.isObject() || !body.valueStream().allMatch(JsonNode::isTextual)) {
      throw new IllegalArgumentException(
          "the body must be a JSON object of strings, such as {\"zone\": \"a\"}");
    }
    var labels = new TreeMap<String, String>();
    for (var label : body.properties()) {
      LabelSyntax.checkKey(label.getKey());
      LabelSyntax.checkValue(label.getValue().asText());
      labels.put(label.getKey(), label.getValue().asText());
    }
    labels.values().removeIf(String::isEmpty);
    membershipService.setLabels(pathParam(context, "name"), labels);
    return HttpApi.ok("The member's labels are updated.");
  }

  private JsonResponse removeByName(ServiceRequestContext context, JsonNode unusedBody) {
    var removed = membershipService.remove(membershipService.find(pathParam(context, "name")).id());
    return HttpApi.ok("removed, pd: " + removed.name());
  }

  private JsonResponse removeById(ServiceRequestContext context, JsonNode unusedBody) {
    long id = HttpApi.longPathParam(context, "id");
    membershipService.remove(id);
    return HttpApi.ok("removed, pd: " + Long.toUnsignedString(id));
  }

  private JsonResponse resign() {
    membershipService.resign();
    return HttpApi.ok("The resign command is submitted.");
  }

  private JsonResponse transfer(ServiceRequestContext context, JsonNode unusedBody) {
    membershipService.transferTo(membershipService.find(pathParam(context, "name")));
    return HttpApi.ok("The transfer command is submitted.");
  }
}
