package dev.cairn.pd.schedule.rule;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class RuleSetTest {
  private static PlacementRule rule(
      String group, String name, int index, boolean override, KeyRange range) {
    return new PlacementRule(
        new PlacementRule.Id(group, name),
        new PlacementRule.Priority(index, override),
        range,
        PlacementRule.Role.VOTER,
        3,
        List.of(),
        PlacementRule.Location.NONE);
  }

  private static KeyRange range(String start, String end) {
    return new KeyRange(Key.of(start), Key.of(end));
  }

  private static List<String> names(List<PlacementRule> rules) {
    return rules.stream().map(rule -> rule.id().name()).toList();
  }

  @Test
  void rulesThatCoverAKeyApplyUnlessOverridden() {
    var all = rule("pd", "default", 0, false, KeyRange.ALL);
    var more = rule("pd", "more", 1, false, range("b", "d"));
    var instead = rule("pd", "instead", 2, true, range("c", "d"));
    var set = new RuleSet(List.of(instead, more, all), Map.of());
    assertThat(names(set.rulesAt(Key.of("a")))).containsExactly("default");
    assertThat(names(set.rulesAt(Key.of("b")))).containsExactly("default", "more");
    assertThat(names(set.rulesAt(Key.of("c")))).containsExactly("instead");
    assertThat(names(set.rulesAt(Key.of("x")))).containsExactly("default");
    assertThat(set.splitKeys(range("a", "")))
        .containsExactly(Key.of("b"), Key.of("c"), Key.of("d"));
    assertThat(set.rulesFor(range("a", "c"))).isNull();
    assertThat(set.rulesFor(range("b", "c"))).hasSize(2);
  }

  @Test
  void aGroupCanOverrideThoseBeforeIt() {
    var all = rule("pd", "default", 0, false, KeyRange.ALL);
    var other = rule("tidb", "table", 0, false, range("t", "u"));
    var rules = List.of(all, other);
    assertThat(names(new RuleSet(rules, Map.of()).rulesAt(Key.of("t"))))
        .containsExactly("default", "table");
    var overriding = Map.of("tidb", new RuleGroup("tidb", 1, true));
    assertThat(names(new RuleSet(rules, overriding).rulesAt(Key.of("t")))).containsExactly("table");
    assertThat(names(new RuleSet(rules, overriding).rulesAt(Key.of("a"))))
        .containsExactly("default");
  }

  @Test
  void aRuleRoundTripsThroughJson() throws JsonProcessingException {
    var json = new ObjectMapper();
    var text =
        """
        {"group_id":"pd","id":"ssd","index":1,"override":true,"start_key":"6100","end_key":"62",\
        "role":"follower","is_witness":false,"count":2,\
        "label_constraints":[{"key":"disk","op":"notIn","values":["hdd"]}],\
        "location_labels":["zone","host"],"isolation_level":"zone"}\
        """;
    var rule = RuleJson.toRule(json.readTree(text));
    assertThat(rule.range()).isEqualTo(new KeyRange(Key.of("a\0"), Key.of("b")));
    assertThat(RuleJson.toJson(rule).toString()).isEqualTo(text);
  }

  @Test
  void aValidationErrorNamesTheRule() throws JsonProcessingException {
    assertRejected("{\"group_id\":\"g\",\"count\":1}", "needs group_id and id");
    assertRejected(
        "{\"group_id\":\"g\",\"id\":\"r\",\"role\":\"king\"}",
        "rule g/r: role 'king' is not one of");
    assertRejected(
        "{\"group_id\":\"g\",\"id\":\"r\",\"role\":\"voter\",\"count\":0}",
        "rule g/r: count must lie between 1 and 15");
    assertRejected(
        "{\"group_id\":\"g\",\"id\":\"r\",\"role\":\"voter\",\"count\":1,\"start_key\":\"x\"}",
        "rule g/r: start_key 'x' is not hexadecimal");
    assertRejected(
        "{\"group_id\":\"g\",\"id\":\"r\",\"role\":\"voter\",\"count\":1,\"start_key\":\"62\",\"end_key\":\"61\"}",
        "rule g/r: range start b is after its end a");
    assertRejected(
        "{\"group_id\":\"g\",\"id\":\"r\",\"role\":\"voter\",\"count\":1,\"isolation_level\":\"zone\"}",
        "is not one of the location labels");
  }

  private static void assertRejected(String text, String reason) throws JsonProcessingException {
    var json = new ObjectMapper().readTree(text);
    assertThatThrownBy(() -> RuleJson.toRule(json))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(reason);
  }
}
