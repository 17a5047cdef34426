package dev.cairn.net.pdapi;

import dev.cairn.net.pdapi.PdJson.MayBeAbsent;
import dev.cairn.net.pdapi.PdJson.OmitEmpty;
import java.util.List;

/// What commands read of an element of `GET /config/rules`. Keys are hexadecimal.
public record RuleResponse(
    String groupId,
    String id,
    String startKey,
    String endKey,
    String role,
    int count,
    @OmitEmpty List<Constraint> labelConstraints) {
  public record Constraint(String key, String op, @MayBeAbsent List<String> values) {}
}
