package dev.cairn.backup.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class NameSetTest {
  @Test
  void keepsSimilarNamesApart() {
    var names =
        List.of(
            "a",
            "a-",
            "a-0",
            "a-00",
            "a-01",
            "a-1",
            "a-1x",
            "a-63",
            "a-64",
            "a-65",
            "b-1",
            "0",
            "1",
            "a-999999999",
            "a-4294967297");
    var set = new NameSet();
    for (var name : names) {
      assertThat(set.contains(name)).as(name).isFalse();
      set.add(name);
      assertThat(set.contains(name)).as(name).isTrue();
    }
    var found = new ArrayList<String>();
    set.forEach(found::add);
    assertThat(found).containsExactlyInAnyOrderElementsOf(names);
    for (var name : names) {
      assertThat(set.remove(name)).as(name).isTrue();
      assertThat(set.remove(name)).as(name).isFalse();
    }
  }
}
