package dev.cairn.pd.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.cairn.pd.format.FormatCoordinator;
import dev.cairn.pd.format.FormatRefusedException;
import dev.cairn.pd.http.HttpApi.Answer;
import dev.cairn.pd.roster.Roster;
import dev.cairn.pd.roster.RosterException;
import java.util.function.BiFunction;

/// Routes for PD's members and leader. Tools print the response texts.
///
/// @param formats rejects a joining member whose binary is too old
record MemberRoutes(Roster roster, Shapes shapes, FormatCoordinator formats) {
  void add(JsonDoor door) {
    door.get("/members", _ -> HttpApi.ok(shapes.members()));
    door.get("/leader", _ -> HttpApi.ok(shapes.leader()));
    door.get("/health", _ -> HttpApi.ok(shapes.health(roster::isAlive)));
    door.post("/members", refusable((_, form) -> join(form)));
    door.post("/members/name/{name}", refusable(this::set));
    door.delete("/members/name/{name}", ctx -> refusable(this::removeByName).apply(ctx, null));
    door.delete("/members/id/{id}", ctx -> refusable(this::removeById).apply(ctx, null));
    door.post("/leader/resign", refusable((_, _) -> resign()));
    door.post("/leader/transfer/{name}", refusable(this::transfer));
  }

  private static BiFunction<ServiceRequestContext, JsonNode, Answer> refusable(
      BiFunction<ServiceRequestContext, JsonNode, Answer> work) {
    return (context, form) -> {
      try {
        return work.apply(context, form);
      } catch (FormatRefusedException e) {
        return HttpApi.problem(HttpStatus.CONFLICT, String.valueOf(e.getMessage()));
      } catch (RosterException e) {
        boolean unknown = e.reason() == RosterException.Reason.UNKNOWN;
        return HttpApi.problem(
            unknown ? HttpStatus.NOT_FOUND : HttpStatus.CONFLICT, String.valueOf(e.getMessage()));
      }
    };
  }

  private static Answer said(String text) {
    return HttpApi.ok(TextNode.valueOf(text));
  }

  private static String name(ServiceRequestContext context) {
    return String.valueOf(context.pathParam("name"));
  }

  /// Called by `cairn pd --join`.
  private Answer join(JsonNode form) {
    var peerUrls = EnrolmentShape.texts(form.path("peer-urls"));
    var name = form.path("name").asText();
    var enrolment =
        formats.admitMember(
            name, EnrolmentShape.formatLevel(form), () -> roster.join(name, peerUrls));
    return HttpApi.ok(EnrolmentShape.write(enrolment, formats.levels().required()));
  }

  private Answer set(ServiceRequestContext context, JsonNode form) {
    var priority = form.path("leader-priority");
    if (!priority.isInt()) {
      throw new IllegalArgumentException("leader-priority must be an integer");
    }
    roster.prefer(name(context), priority.asInt());
    return said("success");
  }

  private Answer removeByName(ServiceRequestContext context, JsonNode nothing) {
    var removed = roster.remove(roster.find(name(context)).id());
    return said("removed, pd: " + removed.name());
  }

  private Answer removeById(ServiceRequestContext context, JsonNode nothing) {
    long id = HttpApi.number(context, "id");
    roster.remove(id);
    return said("removed, pd: " + Long.toUnsignedString(id));
  }

  private Answer resign() {
    roster.resign();
    return said("The resign command is submitted.");
  }

  private Answer transfer(ServiceRequestContext context, JsonNode nothing) {
    roster.transferTo(roster.find(name(context)));
    return said("The transfer command is submitted.");
  }
}
