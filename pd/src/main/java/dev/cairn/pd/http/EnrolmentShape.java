package dev.cairn.pd.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.cairn.base.format.FormatLevel;
import dev.cairn.pd.member.Member;
import dev.cairn.pd.replica.Enrolment;
import java.util.List;
import java.util.stream.StreamSupport;

/// The JSON request and response of a member join. Both ends are Cairn.
final class EnrolmentShape {
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
  private static final String FORMAT_LEVEL = "format_level";

  private EnrolmentShape() {}

  static ObjectNode question(String name, String peerUrl) {
    var out =
        NODES.objectNode().put("name", name).put(FORMAT_LEVEL, FormatLevel.SUPPORTED.number());
    out.putArray("peer-urls").add(peerUrl);
    return out;
  }

  /// The supported level in a request, the required one in a response.
  static FormatLevel formatLevel(JsonNode body) {
    return body.has(FORMAT_LEVEL) ? FormatRoutes.level(body, FORMAT_LEVEL) : FormatLevel.LEVEL_1;
  }

  static ObjectNode write(Enrolment enrolment, FormatLevel required) {
    var out = NODES.objectNode().put("group", enrolment.group()).put("member_id", enrolment.self());
    out.put(FORMAT_LEVEL, required.number());
    out.set("members", write(enrolment.members()));
    out.set("learners", write(enrolment.learners()));
    return out;
  }

  private static ArrayNode write(List<Member> members) {
    var out = NODES.arrayNode();
    for (var member : members) {
      var one = out.addObject().put("name", member.name()).put("member_id", member.id());
      member.peerUrls().forEach(one.putArray("peer_urls")::add);
      member.clientUrls().forEach(one.putArray("client_urls")::add);
    }
    return out;
  }

  static Enrolment read(JsonNode answer) {
    return new Enrolment(
        answer.path("group").asLong(),
        answer.path("member_id").asLong(),
        readAll(answer.path("members")),
        readAll(answer.path("learners")));
  }

  private static List<Member> readAll(JsonNode members) {
    return StreamSupport.stream(members.spliterator(), false)
        .map(one ->
            new Member(
                    one.path("member_id").asLong(),
                    one.path("name").asText(),
                    texts(one.path("peer_urls")))
                .withClientUrls(texts(one.path("client_urls"))))
        .toList();
  }

  static List<String> texts(JsonNode list) {
    return StreamSupport.stream(list.spliterator(), false).map(JsonNode::asText).toList();
  }
}
