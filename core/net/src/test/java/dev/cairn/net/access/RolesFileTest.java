package dev.cairn.net.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.error.CairnException;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RolesFileTest {
  @Test
  void readsEveryKindOfRoleDespiteABomAndCrlf() {
    var text =
        """
        [roles]
        cairn = "member"
        "ops.example.com" = "admin"
        app = "read-write"
        report = "read-only"
        orders = { read-write = [1], read-only = [0, 16777215] }
        monitor = {}
        [roles.mixed]
        read-write = [2]
        read-only = "all"
        """;
    var roles = RolesFile.parse("roles.toml", "\uFEFF" + text.replace("\n", "\r\n"));
    var one = new KeyspaceSet(false, Set.of(1));
    assertThat(roles)
        .containsEntry("cairn", Role.MEMBER)
        .containsEntry("ops.example.com", Role.ADMIN)
        .containsEntry("app", new Role(Role.Kind.CLIENT, KeyspaceSet.ALL, KeyspaceSet.ALL))
        .containsEntry("report", new Role(Role.Kind.CLIENT, KeyspaceSet.ALL, KeyspaceSet.NONE))
        .containsEntry(
            "orders",
            new Role(Role.Kind.CLIENT, new KeyspaceSet(false, Set.of(0, 1, 0xff_ffff)), one))
        .containsEntry("monitor", new Role(Role.Kind.CLIENT, KeyspaceSet.NONE, KeyspaceSet.NONE))
        .containsEntry(
            "mixed",
            new Role(Role.Kind.CLIENT, KeyspaceSet.ALL, new KeyspaceSet(false, Set.of(2))));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          app = "readonly"                 | the role of 'app' must be
          app = 1                          | the role of 'app' must be
          app = { write = [1] }            | unknown key 'write' for 'app'
          app.example = "admin"            | quote a name that contains dots
          app = { read-only = ["orders"] } | array of keyspace ids
          app = { read-only = [16777216] } | array of keyspace ids
          app = { read-only = [-1] }       | array of keyspace ids
          app = { read-only = 1 }          | array of keyspace ids
          "" = "admin"                     | must not be empty
          cairn = "admin"                  | previously defined
          [role]                           | unexpected key 'role'
          app =                            | Unexpected
          """)
  void anErrorNamesTheFileAndLine(String line, String problem) {
    assertThatThrownBy(() -> RolesFile.parse("roles.toml", "[roles]\ncairn = \"member\"\n" + line))
        .isInstanceOf(CairnException.class)
        .hasMessageContaining("roles.toml:3: ")
        .hasMessageContaining(problem);
  }

  @Test
  void aFileWithoutAMemberIsRefused() {
    assertThatThrownBy(() -> RolesFile.parse("roles.toml", ""))
        .hasMessageContaining("no name has the role \"member\"");
  }
}
