package dev.cairn.pd.api.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.cairn.base.format.FormatLevel;
import dev.cairn.pd.metadata.member.Member;
import dev.cairn.pd.metadata.raft.JoinState;
import java.util.List;

/// The JSON request and response of a member join. Both ends are Cairn.
final class JoinJson {
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
  private static final String FORMAT_LEVEL = "format_level";

  private JoinJson() {}

  static ObjectNode request(String name, String peerUrl) {
    var out =
        NODES.objectNode().put("name", name).put(FORMAT_LEVEL, FormatLevel.SUPPORTED.number());
    out.putArray("peer-urls").add(peerUrl);
    return out;
  }

  /// The supported level in a request, the required one in a response.
  static FormatLevel formatLevel(JsonNode body) {
    return body.has(FORMAT_LEVEL) ? FormatRoutes.level(body, FORMAT_LEVEL) : FormatLevel.LEVEL_1;
  }

  static ObjectNode write(JoinState joinState, FormatLevel required) {
    var out = NODES.objectNode().put("group", joinState.group()).put("member_id", joinState.self());
    out.put(FORMAT_LEVEL, required.number());
    out.set("members", write(joinState.members()));
    out.set("learners", write(joinState.learners()));
    return out;
  }

  private static ArrayNode write(List<Member> members) {
    var out = NODES.arrayNode();
    for (var member : members) {
      var node = out.addObject().put("name", member.name()).put("member_id", member.id());
      member.peerUrls().forEach(node.putArray("peer_urls")::add);
      member.clientUrls().forEach(node.putArray("client_urls")::add);
    }
    return out;
  }

  static JoinState read(JsonNode response) {
    return new JoinState(
        response.path("group").asLong(),
        response.path("member_id").asLong(),
        readMembers(response.path("members")),
        readMembers(response.path("learners")));
  }

  private static List<Member> readMembers(JsonNode members) {
    return members
        .valueStream()
        .map(node ->
            new Member(
                    node.path("member_id").asLong(),
                    node.path("name").asText(),
                    strings(node.path("peer_urls")))
                .withClientUrls(strings(node.path("client_urls"))))
        .toList();
  }

  static List<String> strings(JsonNode list) {
    return list.valueStream().map(JsonNode::asText).toList();
  }
}
