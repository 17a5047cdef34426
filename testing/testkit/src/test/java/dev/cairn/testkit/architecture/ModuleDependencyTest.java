package dev.cairn.testkit.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// Checks that each module uses only the modules that the table allows.
final class ModuleDependencyTest {
  /// The packages whose module is not the first part of their name.
  private static final Map<String, String> MODULE_OF_PACKAGE =
      Map.of("spring", "spring-boot-starter");

  /// The modules that each module may use. Generated code is covered by [LibraryBoundaryTest].
  private static final Map<String, Set<String>> TABLE = table();

  private static Map<String, Set<String>> table() {
    var table = new TreeMap<String, Set<String>>();
    table.put("base", Set.of());
    table.put("raft", Set.of());
    table.put("engine", Set.of("base"));
    table.put("rpc", Set.of("base"));
    table.put("net", Set.of("rpc", "base"));
    table.put("multiraft", Set.of("raft", "engine", "net", "rpc", "base"));
    table.put("mvcc", Set.of("engine", "base"));
    table.put("store", Set.of("multiraft", "raft", "engine", "base"));
    table.put("pd", Set.of("multiraft", "raft", "engine", "net", "rpc", "base"));
    table.put("dashboard", Set.of("pd", "engine", "net", "rpc", "base"));
    table.put("coprocessor", Set.of("mvcc", "engine", "base"));
    table.put("client", Set.of("rpc", "base"));
    table.put("functions", Set.of("engine", "base"));
    table.put("cdc", Set.of("store", "mvcc", "engine", "base"));
    table.put("backup", Set.of("store", "mvcc", "client", "engine", "net", "rpc", "base"));
    var server = new TreeSet<>(table.keySet());
    server.removeAll(Set.of("pd", "dashboard", "client"));
    table.put("server", server);
    var all = new ArrayList<>(table.keySet());
    table.put("embedded", Set.copyOf(all));
    table.put("sim", Set.copyOf(all));
    table.put("testkit", Set.of("store", "multiraft", "raft", "engine", "base"));
    // Only the consistency check may use the last three, see below.
    table.put("tools", Set.of("client", "net", "rpc", "base", "server", "store", "engine"));
    table.put("cluster", Set.of("tools", "backup", "client", "net", "rpc", "base"));
    table.put("operator", Set.of("cluster", "tools", "backup", "client", "net", "rpc", "base"));
    table.put("http", Set.of("client", "net", "rpc", "base"));
    table.put("gateway", Set.of("client", "net", "rpc", "base"));
    table.put("spring-boot-starter", Set.of("client", "base"));
    table.put("examples", Set.of("client", "base"));
    table.put("runner", Set.of());
    all.addAll(List.of("embedded", "tools"));
    table.put("benchmarks", Set.copyOf(all));
    all.addAll(List.of("sim", "cluster", "operator", "gateway", "http"));
    table.put("cli", Set.copyOf(all));
    return table;
  }

  private static ArchRule rule(String root) {
    return classes()
        .that()
        .resideInAPackage(root + "..")
        .should(
            new ArchCondition<>("use only the modules that the table allows") {
              @Override
              public void check(JavaClass user, ConditionEvents events) {
                checkDependencies(root, user, events);
              }
            });
  }

  private static void checkDependencies(String root, JavaClass user, ConditionEvents events) {
    String from = module(root, user);
    var allowed = TABLE.get(from);
    if (allowed == null) {
      events.add(
          SimpleConditionEvent.violated(
              user, user.getName() + " is in module '" + from + "', which the table lacks"));
      return;
    }
    for (var dependency : user.getDirectDependenciesFromSelf()) {
      var used = dependency.getTargetClass().getBaseComponentType();
      if (isUnder(root, used)) {
        String to = module(root, used);
        if (!to.equals(from) && !allowed.contains(to)) {
          events.add(
              SimpleConditionEvent.violated(
                  user, from + " must not use " + to + ": " + dependency.getDescription()));
        }
      }
    }
  }

  private static boolean isUnder(String root, JavaClass used) {
    return used.getPackageName().startsWith(root + ".");
  }

  private static String module(String root, JavaClass owner) {
    String below = owner.getPackageName().substring(root.length());
    if (below.isEmpty()) {
      return "";
    }
    String first = below.substring(1).split("\\.", -1)[0];
    return MODULE_OF_PACKAGE.getOrDefault(first, first);
  }

  @Test
  void modulesUseOnlyTheModulesThatTheTableAllows() {
    ArchitectureClasses.checkProduct(rule(ArchitectureClasses.ROOT));
  }

  @Test
  void inToolsOnlyTheConsistencyCheckUsesServerSideModules() {
    ArchitectureClasses.checkProduct(
        noClasses()
            .that()
            .resideInAPackage("dev.cairn.tools..")
            .and()
            .resideOutsideOfPackage("dev.cairn.tools.check")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("dev.cairn.server..", "dev.cairn.store..", "dev.cairn.engine.."));
  }

  @Test
  void inBackupOnlyTheCommandSideUsesTheClusterAccessLayer() {
    ArchitectureClasses.checkProduct(
        noClasses()
            .that()
            .resideInAPackage("dev.cairn.backup..")
            .and()
            .resideOutsideOfPackage("dev.cairn.backup.cluster")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("dev.cairn.client.internal.."));
  }

  @Test
  void theClientThatFollowsBrSharesNoCodeWithTheStores() {
    ArchitectureClasses.checkProduct(
        noClasses()
            .that()
            .resideInAPackage("dev.cairn.benchmarks.br..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("dev.cairn.backup..", "dev.cairn.server..", "dev.cairn.engine.."));
  }

  @Test
  void aForbiddenDependencyAndAnUnknownModuleAreReported() {
    assertThat(
            ArchitectureClasses.violations(rule(ArchitectureClasses.fixture("modules")), "modules"))
        .anyMatch(violation -> violation.contains("base must not use raft"))
        .anyMatch(violation -> violation.contains("module 'unlisted', which the table lacks"))
        .noneMatch(violation -> violation.contains("raft must not"));
  }

  @Test
  void theTableHasExactlyTheModulesOfTheRootPomThatHaveMainCode() {
    assertThat(MavenModule.withMainCode())
        .extracting(MavenModule::name)
        .containsExactlyInAnyOrderElementsOf(TABLE.keySet());
  }

  /// The rules select classes by package, so they would miss or misjudge one in a foreign package.
  @Test
  void everyModulesClassesAreImportedAndInItsOwnPackages() {
    var byFile = new TreeMap<Path, JavaClass>();
    for (var type : ArchitectureClasses.product()) {
      byFile.put(Path.of(type.getSource().orElseThrow().getUri()), type);
    }
    for (var module : MavenModule.withMainCode()) {
      assertThat(byFile.keySet().stream().filter(file -> file.startsWith(module.classes())))
          .as("the classes of %s", module.name())
          .isNotEmpty()
          .map(byFile::get)
          .allMatch(
              type ->
                  isUnder(ArchitectureClasses.ROOT, type)
                      && module(ArchitectureClasses.ROOT, type).equals(module.name()),
              "in a package of that module");
    }
  }

  @Test
  void theGatewayTheStarterAndTheExamplesDoNotUseTheClientsInternals() {
    ArchitectureClasses.checkProduct(
        noClasses()
            .that()
            .resideInAnyPackage(
                "dev.cairn.gateway..",
                "dev.cairn.http..",
                "dev.cairn.spring..",
                "dev.cairn.examples..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("dev.cairn.client.internal.."));
  }

  @Test
  void theTableHasNoCycle() {
    for (var row : TABLE.entrySet()) {
      for (String used : row.getValue()) {
        assertThat(TABLE.getOrDefault(used, Set.of()))
            .as(used + ", which " + row.getKey() + " uses")
            .doesNotContain(row.getKey());
      }
    }
  }
}
